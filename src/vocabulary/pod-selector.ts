/** It matches every release of HashiCorp's or OpenBao's chart in a namespace. */
export const DEFAULT_POD_SELECTOR = "component=server,app.kubernetes.io/name in (vault,openbao)";
