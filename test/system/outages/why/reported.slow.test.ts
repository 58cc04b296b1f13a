import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { commandsOf } from "../../runbooks/drills/operator-shell.ts";
import { runDrill } from "../../runbooks/drills/run-drill.ts";
import { readCard, readPage } from "../client-screens.ts";
import { startClient, startEnvironment } from "./client-case.ts";
import { commandsIn, readFirstEntry, repair } from "./follow-screen.ts";
import {
  boundClaimAdded,
  newCaNotTrusted,
  policyLacksData,
  putDropsKeys,
  tokenReachesMaxTtl,
} from "./reported-cases.ts";

jest.setTimeout(300_000);

/**
 * The order matters. The job's token expires by itself, so that case is first. After the last case, the test's own
 * client cannot reach the node.
 */
const CASES = {
  nightly: tokenReachesMaxTtl,
  reports: policyLacksData,
  orders: putDropsKeys,
  deploy: boundClaimAdded,
  billing: newCaNotTrusted,
};

/**
 * A terminal that is short of time skips the records since the server's last summary. It may then know of only one
 * failure, and speak of it in the past tense until that summary has caught up.
 */
const IS_ONGOING = /^(?!.*could not)/u;

const wordsOf = (text: string) =>
  text
    .replaceAll(/<[^>]*>|&[#\w]+;/gu, " ")
    .match(/[a-z]{4,}/gu)
    ?.join(" ") ?? "";

describeOnBoth(["vault", "openbao", "postgresql"], "why a client fails", (product) => {
  const resources = new AsyncDisposableStack();
  const clients = {};
  let environment;
  beforeAll(async () => {
    environment = await startEnvironment(resources, product);
    for (const [name, setUp] of Object.entries(CASES)) clients[name] = await startClient(environment, name, setUp);
  });
  afterAll(async () => await resources.disposeAsync());

  it.each(Object.keys(CASES))(
    "%s works again after what the first screen says, which is the same everywhere",
    async (name) => {
      const { fixture } = environment;
      const client = clients[name];
      const screen = await readFirstEntry(environment, { ...client, shows: [...client.shows, IS_ONGOING] });
      const [headline, ...rest] = screen.replace("prod: ", "").split("\n");
      const lines = [headline, ...rest.filter((line) => /^ +(?:Next:|\$)/u.test(line))].map(wordsOf);
      for (const read of [() => readCard(fixture, `why ${name}`), () => readPage(fixture, `/why?q=${name}`)])
        await waitFor("the same answer", async () => {
          const shown = wordsOf(await read());
          for (const line of lines) expect(shown).toContain(line);
          return true;
        });
      expect(await (await fetch(`${fixture.app.address}/why`)).text()).not.toContain(name);

      const fix = async (moment) => {
        expect(commandsOf(moment)).toEqual(commandsIn(screen));
        await fixture.slack.waitForMessage(
          ({ threadTs, blocks }) => threadTs !== undefined && wordsOf(JSON.stringify(blocks)).includes(lines[0]),
          30_000,
        );
        await repair(environment, client, commandsOf(moment));
      };
      const { ended } = await runDrill(
        fixture,
        { command: `runbook clients-failing prod client=${name}` },
        { fix_caller: fix },
      );

      expect(ended.run.result).toBe("resolved");
    },
  );

  it("keeps the rare write in the list of changes, among routine ones", async () => {
    const list = await environment.fixture.terminal("changes");

    expect(list).toMatch(/`operator` wrote version 3 of `secret\/orders\/db`/u);
    expect(list.match(/secret\/staging\/db/gu)).toHaveLength(1);
  });

  it("explains a path for policies with a person's own token, and its stanza allows no more than that", async () => {
    const { type, admin, createApplication } = environment;
    const { instances, policy } = await createApplication("audit", {}, 1);
    const ask = async () => await type("sealwatch why --policies default,audit secret/orders/db");
    const denied = await ask();
    const [, stanza] = /`(path "[^`]*)`/u.exec(denied.printed);
    await expect(instances[0].read("secret/data/orders/db")).rejects.toThrow(/^403/u);
    await admin.write("sys/policies/acl/audit", { policy: `${policy.policy}\n${stanza}` });

    expect([denied.code, (await ask()).code]).toEqual([1, 0]);
    await instances[0].read("secret/data/orders/db");
    await instances[0].read("secret/data/audit/db");
    const paths = ["secret/data/orders/db", "secret/data/orders/other"];
    const { data } = await admin.write("sys/capabilities", { token: instances[0].token, paths });
    expect(paths.map((path) => data[path])).toEqual([["read"], ["deny"]]);
  });
});
