/* What a person sees in the terminal, in Slack and in the web UI. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { openClusters } from "../../../src/app/clusters.ts";
import { createTerminalDiagnosis } from "../../../src/app/diagnose.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { DEFAULT_COMMAND } from "../../../src/vocabulary/slash-command.ts";
import { WORKING } from "../../../src/slack/interactions.ts";
import { settingsOf } from "../../support/program/settings.ts";
import { visibleText } from "../acceptance/threads/count-words.ts";
import type { DrillFixture } from "../runbooks/drills/drill-fixture.ts";
import { ACCESS, PEOPLE } from "../../support/slack-people.ts";

/** Returns the poll of `status --watch`, whose evaluation has every failure. */
export async function watchStatus({ configFile, env }: DrillFixture, resources: AsyncDisposableStack) {
  const { config } = await settingsOf(configFile, env);
  const { identityMemory, poll } = createTerminalDiagnosis(config, env);
  const clusters = openClusters(config.clusters, { env, identityMemory, logger: silentLogger });
  resources.defer(clusters.close);
  const [cluster] = clusters.all;
  if (cluster === undefined) throw new Error("no cluster is configured");
  return async () => await poll(cluster, new AbortController());
}

/** Types `/vault` with these words. An answer that takes a while follows a notice. */
export async function readCard({ slack }: DrillFixture, words = "status"): Promise<string> {
  const replies = () => [...slack.messages(), ...slack.ephemerals(PEOPLE.alice)];
  const before = new Set(replies().map(({ ts }) => ts));
  await slack.as(PEOPLE.alice).slash(DEFAULT_COMMAND, words);
  return visibleText(
    await waitFor("a reply", async () =>
      replies().find(({ ts, text, blocks }) => !before.has(ts) && blocks.length > 0 && text !== WORKING),
    ),
  );
}

const TOKEN = `swp_${"0123456789abcdef".repeat(3)}`;
const ORIGIN = "http://localhost";

/** The configuration with which `readPage` can sign in. Only people with a role see log text. */
export function signInConfig(directory: string): object {
  const [token, key] = [join(directory, "viewer.token"), join(directory, "session-key")];
  writeFileSync(token, TOKEN, { mode: 0o600 });
  writeFileSync(key, "fedcba9876543210".repeat(4), { mode: 0o600 });
  return {
    externalUrl: ORIGIN,
    signIn: { sessionKey: { file: key } },
    access: { people: [...ACCESS, { name: "reader", role: "viewer", token: { file: token } }] },
  };
}

export async function readPage({ app }: { readonly app: { readonly address: string } }, path = "/"): Promise<string> {
  const body = new URLSearchParams({ token: TOKEN });
  const { headers } = await fetch(`${app.address}/sign-in/begin`, {
    method: "POST",
    headers: { origin: ORIGIN },
    body,
    redirect: "manual",
  });
  const cookie = headers
    .getSetCookie()
    .map((each) => each.split(";")[0])
    .join("; ");
  const response = await fetch(`${app.address}${path}`, { headers: { cookie } });
  if (!response.ok) throw new Error(`cannot read ${path}: status ${response.status}`);
  return await response.text();
}
