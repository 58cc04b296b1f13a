type Sent = {
  readonly form?: Record<string, string>;
  readonly headers?: Record<string, string>;
  /** Follows no redirect, so that the provider cannot sign the visitor in again. */
  readonly stays?: true;
};

/** A browser without scripts. It follows redirects and, as all servers are on one host, has one set of cookies. */
export function newVisitor() {
  const cookies = new Map<string, string>();
  const visit = async (url: string, { form, headers, stays }: Sent = {}): Promise<Visited> => {
    const response = await fetch(url, {
      redirect: "manual",
      headers: { Cookie: [...cookies.values()].join("; "), Origin: new URL(url).origin, ...headers },
      ...(form && { method: "POST", body: new URLSearchParams(form) }),
    });
    for (const [pair = ""] of response.headers.getSetCookie().map((line) => line.split(";"))) {
      const [name = "", value] = pair.split("=");
      // A browser drops a larger cookie.
      if (value === "" || pair.length > 4096) cookies.delete(name);
      else cookies.set(name, pair);
    }
    const html = await response.text();
    const next = response.headers.get("Location");
    if (next !== null && !stays) return await visit(new URL(next, url).href);
    const text = html.replaceAll(/<style>[^]*<\/style>|<[^>]*>/gu, " ").replaceAll("&#39;", "'");
    return { url, status: response.status, html, text: text.replaceAll(/\s+/gu, " ") };
  };
  return visit;
}

type Visited = { readonly url: string; readonly status: number; readonly html: string; readonly text: string };
