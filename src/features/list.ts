/* The optional subjects, one in each line. */
export { assistant } from "./assistant/index.ts";
export { hardening } from "./hardening/index.ts";
export { kmsKeys } from "./kms-keys/index.ts";
export { replication } from "./replication/index.ts";
export { restoreDrill } from "./restore-drill/index.ts";
export { secretDelivery } from "./secret-delivery/index.ts";
export { secretRotation } from "./secret-rotation/index.ts";
export { snapshotAgent } from "./snapshot-agent/index.ts";
