import type { Readable } from "node:stream";
import { errorCode, refusal } from "../../lib/failure.ts";
import type { Secret } from "../../lib/secret.ts";
import type { Dispatcher } from "../../lib/wire/dispatcher.ts";
import type { SettingNames } from "./scratch-server.ts";

/** The address is only a name for the requests: a scratch server's dispatcher knows no other server. */
export const SCRATCH_NODE = { name: "the scratch server", address: "http://scratch-server" };

type Upload = { readonly snapshot: Readable; readonly rootToken: Secret; readonly signal: AbortSignal };

export async function uploadSnapshot(
  dispatcher: Dispatcher,
  { snapshot, rootToken, signal }: Upload,
  names: SettingNames,
): Promise<void> {
  const advice = `check the free space in ${names.space}`;
  const { statusCode, body } = await dispatcher
    .request({
      origin: SCRATCH_NODE.address,
      path: "/v1/sys/storage/raft/snapshot-force",
      method: "POST",
      headers: { "x-vault-token": rootToken.reveal() },
      body: snapshot,
      signal,
    })
    .catch((error: unknown) => {
      throw refusal(`cannot send the snapshot to the scratch server (${errorCode(error) ?? "no code"}); ${advice}`);
    });
  const said = (await body.text()).slice(0, 300);
  if (statusCode !== 204) throw refusal(`the scratch server refuses the snapshot: ${said} (${statusCode}); ${advice}`);
}
