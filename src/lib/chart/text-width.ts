/** Estimates the width of a text in DejaVu Sans in pixels, erring on the wide side. */
export function textWidth(text: string, fontSize: number): number {
  return Array.from(text).reduce((width, character) => width + emOf(character), 0) * fontSize;
}

export function cutToWidth(text: string, width: number, fontSize: number): string {
  if (textWidth(text, fontSize) <= width) return text;
  let kept = "";
  for (const character of text) {
    if (textWidth(`${kept}${character}…`, fontSize) > width) break;
    kept += character;
  }
  return `${kept.trimEnd()}…`;
}

/** Puts the ellipsis in the middle, because names often differ only at their end. */
export function cutMiddle(text: string, width: number, fontSize: number): string {
  if (textWidth(text, fontSize) <= width) return text;
  const characters = Array.from(text);
  for (let kept = characters.length - 1; kept > 1; kept--) {
    const head = Math.ceil(kept / 2);
    const cut = `${characters.slice(0, head).join("")}…${characters.slice(characters.length - (kept - head)).join("")}`;
    if (textWidth(cut, fontSize) <= width) return cut;
  }
  return "…";
}

/** The font's approximate advance widths. */
function emOf(character: string): number {
  if (/[ijl.,:;'|!]/u.test(character)) return 0.34;
  if (/[ frt()[\]/\\{}"-]/u.test(character)) return 0.47;
  if (/[a-z0-9_*?$]/u.test(character)) return /[mw]/u.test(character) ? 0.98 : 0.64;
  if (/[A-Z]/u.test(character)) return /[MWOQ]/u.test(character) ? 0.99 : 0.77;
  return 1;
}
