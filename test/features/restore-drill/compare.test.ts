import { describe, expect, it } from "@jest/globals";
import { readCanary } from "../../../src/features/restore-drill/canary.ts";
import {
  compareInventories,
  whyUnreadable,
  type Inventory,
  type ReadEndpoint,
} from "../../../src/features/restore-drill/compare.ts";

const denied = { failure: { reason: "denied", retryable: false, message: "denied (403)" } } as const;

const inventory = (parts: Partial<Inventory> = {}): Inventory => ({
  mounts: { value: ["secret/", "sys/"] },
  authMethods: { value: ["auth/token/"] },
  auditDevices: { value: ["file/"] },
  policies: { value: ["default", "root"] },
  entities: { value: 7 },
  ...parts,
});

function about(subject: string, ...sides: Parameters<typeof compareInventories>): string {
  const { verdict, text } = compareInventories(...sides).find((each) => each.subject === subject) ?? {};
  return `${verdict}: ${text}`;
}

describe("the comparison of a copy with its source", () => {
  it("goes by the names, not by their number or order", () => {
    expect(about("mounts", inventory(), inventory({ mounts: { value: ["sys/", "secret/"] } }))).toBe("same: 2 in both");
    expect(about("mounts", inventory(), inventory({ mounts: { value: ["sys/", "pki/"] } }))).toBe(
      "differs: 2 in the copy, 2 in the source; only in the source: pki/; only in the copy: secret/",
    );
  });

  it("counts the entities", () => {
    expect(about("entities", inventory(), inventory({ entities: { value: 9 } }))).toBe(
      "differs: 7 in the copy, 9 in the source",
    );
  });

  it("is unknown if either side cannot be read, and if both cannot", () => {
    const blind = inventory({ policies: denied });
    expect(about("policies", inventory(), blind)).toBe("unknown: 2 in the copy; denied (403)");
    expect(about("policies", blind, inventory())).toBe("unknown: denied (403)");
    expect(about("policies", blind, blind)).toBe("unknown: denied (403)");
  });

  it("shows ten names on one line, and counts the rest", () => {
    const many = Array.from({ length: 1000 }, (_, at) => `p\n\u202E${String(at).padStart(3, "0")}`);
    expect(about("policies", inventory({ policies: { value: [] } }), inventory({ policies: { value: many } }))).toMatch(
      /only in the source: p 000, .*, p 009 and 990 more$/u,
    );
  });

  it("leaves out the audit devices that the source's configuration declares, if it can tell which those are", () => {
    const source = inventory({ auditDevices: { value: ["file/", "declared/"] } });
    expect(about("audit devices", inventory(), source, { value: ["declared/"] })).toMatch(
      /^same: 1 in both; left out/u,
    );
    expect(about("audit devices", inventory(), source, { value: [] })).toMatch(/^differs/u);
    expect(about("audit devices", inventory(), source, denied)).toMatch(/^unknown: .*may declare them/u);
  });

  it("calls a copy unreadable only if every read fails", () => {
    const most = { mounts: denied, authMethods: denied, auditDevices: denied, policies: denied };
    expect(whyUnreadable(inventory(most))).toBeUndefined();
    expect(whyUnreadable(inventory({ ...most, entities: denied }))).toBe(denied.failure);
  });
});

describe("the canary", () => {
  const NOW = Date.parse("2026-03-01T00:00:00Z");
  const read = async (newest: object): Promise<string> => {
    const version = { created_time: "2026-02-01T10:00:00.123456789Z", deletion_time: "", destroyed: false };
    const data = { current_version: 2, versions: { 1: version, 2: { ...version, ...newest } } };
    const copy: ReadEndpoint = async ({ response }) => response.parse({ data });
    return await readCanary(copy, { mount: "/team/kv/", path: "/canary" }, NOW);
  };

  it.each([{}, { deletion_time: "2026-04-01T00:00:00Z" }])("is there with %j", async (newest) => {
    expect(await read(newest)).toBe(
      "The copy has team/kv/metadata/canary in version 2, written at 2026-02-01T10:00:00Z.",
    );
  });

  it.each([{ destroyed: true }, { deletion_time: "2026-02-02T00:00:00.5Z" }])("is missing with %j", async (newest) => {
    await expect(read(newest)).rejects.toThrow("is deleted in the copy");
  });
});
