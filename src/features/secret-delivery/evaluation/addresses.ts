/** A name without a dot is looked up in each of `namespaces`. */
export type AddressMatcher = (address: string, namespaces: readonly string[]) => boolean;

/** An address matches a known one by host and port, or by being a Service of the same Helm release. */
export function createAddressMatcher(known: readonly string[]): AddressMatcher {
  const keys = new Set(known.flatMap((address) => keysOf(address, [])));
  return (address, namespaces) => keysOf(address, namespaces).some((key) => keys.has(key));
}

/** Host and port, without any credentials; empty if it is no address. */
export function hostOf(address: string): string {
  const text = address.trim();
  const host = URL.parse(text.includes("://") ? text : `https://${text}`)?.host ?? "";
  return /^[\w.:[\]-]{1,260}$/u.test(host) ? host.replace(/\.(?=:|$)/u, "") : "";
}

function keysOf(address: string, namespaces: readonly string[]): readonly string[] {
  const host = hostOf(address);
  if (host === "") return [];
  const [service = "", namespace, ...domain] = host
    .replace(/:\d+$/u, "")
    .replace(/\.svc(?<=\.[^.]+\.svc)(?:\..*|$)/su, "")
    .replace(/^([^.]+)-\d+\.(?=\1(?:-internal)?(?:\.|$))/u, "")
    .split(".");
  if (domain.length > 0) return [host];
  const release = service.replace(/-(?:active|standby|internal|ui)$/u, "");
  return [host, ...(namespace === undefined ? namespaces : [namespace]).map((each) => `${each}/${release}`)];
}
