import { stringify } from "yaml";
import { DEFAULT_CONFIG_FILE } from "../../config/default-file.ts";
import { diskReaders } from "../../config/readers.ts";
import { Config } from "../../config/schema.ts";
import { Access } from "../../config/sections/access.ts";
import { chooseSecretSource } from "../../config/sections/values.ts";
import { readDocument, unreadableFile } from "../../lib/document/read-document.ts";
import { errorCode } from "../../lib/failure.ts";
import { manifestFor, requestUrl } from "../../slack/setup/manifest.ts";
import { requirementsOf, type ChannelKinds, type SlackRequirements } from "../../slack/setup/needs.ts";
import { EXIT, reportFindings, type Io } from "../io.ts";

/** Missing options are taken from the configuration. */
export type SlackManifestOptions = {
  readonly mode?: "socket" | "http";
  readonly url?: string;
  readonly channels: ChannelKinds;
  readonly json?: boolean;
};

/** Prints the Slack app manifest with exactly the permissions and events that the configuration needs. */
export async function slackManifest(io: Io, file: string, options: SlackManifestOptions): Promise<number> {
  const config = await readManifestConfig(io, file);
  if (config === undefined) return EXIT.badInput;
  const needs: SlackRequirements = {
    ...requirementsOf(config, options.channels),
    ...(options.mode && { mode: options.mode }),
  };
  const print = (url: string | undefined): void =>
    io.exact(
      options.json === true ? `${JSON.stringify(manifestFor(needs, url), undefined, 2)}\n` : manifestText(needs, url),
    );
  if (needs.mode === "socket") {
    print(undefined);
    return EXIT.fine;
  }
  const base = options.url ?? config.externalUrl;
  if (base === undefined || !URL.canParse(base) || new URL(base).protocol !== "https:") {
    const what = base === undefined ? "there is no externalUrl" : `${base} is not an https address`;
    io.err(`sealwatch slack manifest: ${what}; Slack must know where to post to: --url https://…`);
    return EXIT.badInput;
  }
  print(requestUrl(base));
  return EXIT.fine;
}

type ManifestConfig = Pick<Config, "slack" | "access" | "externalUrl">;

/**
 * Checks the configuration against the schema only, because the tokens do not exist before the app does. If the default
 * file is missing, the defaults are used.
 */
async function readManifestConfig(io: Io, file: string): Promise<ManifestConfig | undefined> {
  const text = await diskReaders.readText(file).catch((error: unknown) => ({ error }));
  if (typeof text !== "string") {
    if (file === DEFAULT_CONFIG_FILE && errorCode(text.error) === "ENOENT")
      return { access: Access.parse({}), slack: undefined, externalUrl: undefined };
    reportFindings(io, [unreadableFile(file, text.error)], false);
    return undefined;
  }
  const reading = readDocument({ file, text, schema: Config, choose: chooseSecretSource });
  if (reading.ok) return reading.value;
  reportFindings(io, reading.findings, false);
  return undefined;
}

export function manifestText(needs: SlackRequirements, url: string | undefined): string {
  const how = `# Made by: sealwatch slack manifest --mode ${needs.mode}\n`;
  return `${how}${stringify(manifestFor(needs, url), { lineWidth: 0 })}`;
}
