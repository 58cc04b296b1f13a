/** One line of a Dockerfile, such as `COPY` with its arguments as they stand there. */
export type Instruction = { readonly name: string; readonly args: string };

/** Reads a Dockerfile as its instructions, continued lines joined, comments left out. */
export function parseDockerfile(text: string): readonly Instruction[] {
  const lines = text
    .replaceAll(/^#.*\n/gmu, "")
    .replaceAll(/\\\n\s*/gu, "")
    .split("\n");
  return lines.flatMap((line) => {
    const { name, args } = /^(?<name>[A-Z]+) +(?<args>.+)$/u.exec(line)?.groups ?? {};
    return name === undefined || args === undefined ? [] : [{ name, args }];
  });
}
