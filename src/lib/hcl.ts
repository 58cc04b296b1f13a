/** HCL's comments, heredocs, strings, words and brackets. */
const TOKEN = /#.*|\/\/.*|\/\*[^]*?\*\/|<<-?(\w+)\n[^]*?\n[ \t]*\1\b|"(?:[^"\\]|\\.)*"|[\w.-]+|[{}[\]=]/gu;

/** Without comments. */
export function hclTokens(text: string): readonly string[] {
  return (text.match(TOKEN) ?? []).filter((token) => !/^[#/]/u.test(token));
}

export function unquote(token = ""): string {
  return token.replaceAll(/^"|"$/gu, "");
}
