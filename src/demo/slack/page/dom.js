/* Makes DOM nodes. Nothing here sets HTML, so untrusted text can only become text nodes. */

export function element(tag, className, ...content) {
  const node = document.createElement(tag);
  if (className) node.className = className;
  node.append(...content.flat());
  return node;
}

export function button(className, content, onClick) {
  const node = element("button", className, content);
  node.type = "button";
  node.addEventListener("click", onClick);
  return node;
}

/** The app's shield, or a person's initial. */
export function avatar(name, isApp = false) {
  if (isApp) return element("span", "avatar app-avatar", shield());
  const node = element("span", "avatar", name.slice(0, 1).toUpperCase());
  const hue = [...name].reduce((sum, character) => (sum * 31 + character.codePointAt(0)) % 360, 7);
  node.style.setProperty("--hue", String(hue));
  return node;
}

const SVG = "http://www.w3.org/2000/svg";

/** The paths are in a box of 24 by 24. */
export function icon(name, ...paths) {
  const svg = document.createElementNS(SVG, "svg");
  svg.setAttribute("viewBox", "0 0 24 24");
  svg.setAttribute("class", `icon ${name}`);
  svg.setAttribute("aria-hidden", "true");
  for (const d of paths) {
    const path = document.createElementNS(SVG, "path");
    path.setAttribute("d", d);
    svg.append(path);
  }
  return svg;
}

function shield() {
  return icon("shield", "M12 2 4 5v6c0 5 3.4 9.3 8 11 4.6-1.7 8-6 8-11V5z", "M12 8v4m0 3.5v.1");
}

export function clockTime(ts) {
  return new Date(Number(ts) * 1000).toLocaleTimeString([], { hour: "2-digit", minute: "2-digit" });
}
