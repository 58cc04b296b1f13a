/** Markup that is safe to send to a browser. The `html` tag makes it. */
export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  toString(): string {
    return this.text;
  }
}

const ESCAPES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/** The values that a page can show. Objects are excluded, so that `[object Object]` cannot appear. */
export type HtmlValue = Html | string | number | boolean | null | undefined | readonly HtmlValue[];

/**
 * A template tag that escapes every value except `Html`. Lists are joined; `undefined`, `null` and `false` are left
 * out.
 */
export function html(strings: TemplateStringsArray, ...values: readonly HtmlValue[]): Html {
  return new Html(
    strings.map((text, index) => text + (index < values.length ? escapeHtml(values[index]) : "")).join(""),
  );
}

function escapeHtml(value: HtmlValue): string {
  if (value === undefined || value === null || value === false) return "";
  if (value instanceof Html) return value.text;
  if (typeof value === "object") return value.map(escapeHtml).join("");
  return String(value).replaceAll(/[&<>"']/gu, (character) => ESCAPES[character] ?? character);
}

export type Page = {
  readonly status?: number;
  readonly title: string;
  readonly body: Html;
  /** For a page that updates itself: where the browser polls, and the version shown if there is one. */
  readonly live?: { readonly url: string; readonly version?: number };
  /** Fills a large screen. */
  readonly isWide?: boolean;
  /** Seconds after which the browser loads the page again. */
  readonly refreshSeconds?: number;
};
