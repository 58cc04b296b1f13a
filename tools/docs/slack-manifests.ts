import { manifestText } from "../../src/cli/subcommands/slack-manifest.ts";
import { requestUrl } from "../../src/slack/setup/manifest.ts";

/** The setup that the manifests in docs/ assume: people are listed one by one, and channels are public. */
const PLAIN = { userGroups: false, channels: "public", deletion: false } as const;

/** The manifests in docs/, as pairs of path and text. */
export function manifestFiles(): readonly (readonly [string, string])[] {
  return [
    ["docs/slack-manifest.yaml", manifestText({ ...PLAIN, mode: "socket" }, undefined)],
    [
      "docs/slack-manifest-http.yaml",
      manifestText({ ...PLAIN, mode: "http" }, requestUrl("https://sealwatch.example.com")),
    ],
  ];
}
