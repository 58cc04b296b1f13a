import { expect, it } from "@jest/globals";
import { CONDITION_TONES } from "../../src/web/pages/condition.ts";
import { headline } from "../../src/web/pages/headline.ts";

const HEALTHY = [{ cluster: "prod", condition: "Healthy", serves: true, at: 0 }] as const;

it.each([
  ["critical", "Degraded"],
  ["info", "Healthy"],
] as const)("above a %s alert, a Healthy cluster has the colour of %s", (severity, tone) => {
  const text = String(headline(HEALTHY, [{ severity }], 0));

  expect(text).toContain(`hero ${CONDITION_TONES[tone]}`);
  expect(/<h1>[^<]*critical/u.test(text)).toBe(severity === "critical");
});
