/* Policies whose shape is costly to read. `size` is roughly the length of the text. */
const NAME = "{{identity.entity.name}}";

const rule = (path: string, more = "") => `path "${path}" { capabilities = ["list"] ${more} }\n`;
const fill = (unit: string, size: number) => unit.repeat(Math.ceil(size / unit.length));
const many = (size: number, make: (index: number) => string) =>
  Array.from({ length: Math.ceil(size / make(0).length) }, (_, index) => make(index)).join("");

/** None of them allows reading `secret/data/shop/db`. */
export const LARGE_POLICIES = {
  "a long segment before a template": (size: number) => rule(`secret/${fill("a", size)}/${NAME}`),
  "many templates": (size: number) => rule(`secret/data/${fill(NAME, size)}x`),
  "unclosed templates": (size: number) => rule(`secret/${fill("{{", size)}`),
  "many segments": (size: number) => rule(`secret/${fill("+/", size)}*`),
  "many similar rules": (size: number) => many(size, (index) => rule(`secret/data/shop/db${index}`)),
  "many rules with wildcards": (size: number) => many(size, (index) => rule(`+/data/+/x${index}*`)),
  "many rules with templates": (size: number) => many(size, (index) => rule(`secret/+/${NAME}/x${index}`)),
  "many rules for one path": (size: number) => fill(rule("secret/*"), size),
  "many limits": (size: number) =>
    many(size, (index) => `path "secret/*" { policy = "read" required_parameters = ["p${index}"] }\n`),
  "many parameters": (size: number) =>
    rule("secret/*", `allowed_parameters = { ${many(size, (index) => `"p${index}" = []\n`)} }`),
  "deep nesting": (size: number) =>
    rule("secret/*", `allowed_parameters = { "a" = ${fill("[", size / 2)}${fill("]", size / 2)} }`),
  "many escapes": (size: number) => rule(`secret/${fill(String.raw`\u0061`, size)}`),
  "a long heredoc": (size: number) => rule("secret/*", `comment = <<EOT\n${fill(" \t EO\n", size)}EOT\n`),
  "unclosed heredocs": (size: number) => fill("<<EOT\n", size),
  "unclosed comments": (size: number) => fill("/* ", size),
} as const;
