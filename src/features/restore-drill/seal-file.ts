import { EncodingError } from "../../lib/decode-text.ts";
import { errorCode, refusal } from "../../lib/failure.ts";
import { FileTooLargeError } from "../../lib/file-too-large.ts";
import { readText } from "../../lib/files/read-text.ts";
import { hclTokens, unquote } from "../../lib/hcl.ts";
import { Secret } from "../../lib/secret.ts";

export type SealFile = {
  /** It may hold a token or a PIN. */
  readonly text: Secret;
  readonly types: readonly string[];
  /** The values of its secret settings, to be removed from whatever the server says. */
  readonly secrets: readonly Secret[];
};

/** OpenBao may load a seal from a `plugin`; the other two are Vault Enterprise's. */
const PARTS = new Set(["seal", "plugin", "enable_multiseal", "license_path"]);

const SECRET_SETTING = /token$|secret|password|pin$|^(?:access|current|previous|client)_key$/u;

export async function readSealFile(file: string): Promise<SealFile> {
  const text = await readText(file).catch((error: unknown) => {
    if (error instanceof EncodingError || error instanceof FileTooLargeError)
      throw refusal(`the seal file ${file} ${error.message}`);
    throw refusal(
      `cannot read the seal file ${file} (${errorCode(error) ?? "no code"}); correct restoreDrill.sealFile`,
    );
  });
  return parseSealFile(text, `the seal file ${file}`);
}

/** Throws if the text has more than seals: a cluster's whole configuration would bring its storage and listeners. */
export function parseSealFile(text: string, origin: string): SealFile {
  const tokens = hclTokens(text);
  const parts = topLevelParts(tokens);
  const unexpected = parts.find(({ name }) => !PARTS.has(name));
  const types = parts.flatMap(({ name, label }) => (name === "seal" ? [label] : []));
  // Only a known keyword is quoted: the file may be a token's, named by mistake.
  if (unexpected !== undefined || types.length === 0) {
    const found = types.length === 0 ? "no seal stanza" : "more than the seal stanza";
    throw refusal(`${origin} has ${found}; copy only the cluster's \`seal "TYPE" { … }\` into it, as HCL`);
  }
  const secrets = tokens.flatMap((token, at) =>
    tokens[at - 1] === "=" && SECRET_SETTING.test(unquote(tokens[at - 2])) ? [new Secret(unquote(token))] : [],
  );
  return { text: new Secret(text.replace(/^\uFEFF/u, "")), types, secrets };
}

/** A part is `name = value` or `name "label" { … }`. */
function topLevelParts(tokens: readonly string[]): readonly { readonly name: string; readonly label: string }[] {
  const parts = [];
  let depth = 0;
  let isAtStart = true;
  for (const [at, token] of tokens.entries()) {
    if (isAtStart) parts.push({ name: unquote(token), label: unquote(tokens[at + 1]) });
    if (token === "{" || token === "[") depth += 1;
    if (token === "}" || token === "]") depth -= 1;
    isAtStart = depth === 0 && (token === "}" || token === "]" || tokens[at - 1] === "=");
  }
  return parts;
}
