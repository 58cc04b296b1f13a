import type { OpenBaoCluster, OpenBaoOptions, ServerProduct } from "../../src/demo/openbao/openbao.ts";
import { startOpenBao } from "../../src/demo/openbao/start-openbao.ts";
import { requireBinary } from "./binaries.ts";
import { portsOfWorker } from "./ports.ts";
import { prepareSeal, type OpenBaoSeal } from "./seals.ts";
import { waitUntilSettled } from "./settled.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

/** The options of a test's cluster. The directory is chosen for the test, and so is the binary unless one is given. */
export type TestClusterOptions = Omit<OpenBaoOptions, "binary" | "directory" | "seal"> &
  Partial<Pick<OpenBaoOptions, "binary">> & {
    /** The product to run if no `binary` is given. Default: `openbao`. */
    readonly product?: ServerProduct;
    /** Default: Shamir, 3 shares, threshold 2. */
    readonly seal?: OpenBaoSeal;
  };

/**
 * Starts a real cluster, of OpenBao or of HashiCorp Vault, in a temporary directory; `await using` (or the disposal)
 * stops it and removes the directory.
 */
export async function openBaoForTest(options: TestClusterOptions): Promise<OpenBaoCluster> {
  await using resources = new AsyncDisposableStack();
  const directory = resources.use(await temporaryDirectory());
  const { seal = { type: "shamir" }, clusterName = "sandbox" } = options;
  const cluster = resources.use(
    await startOpenBao({
      binary: options.binary ?? requireBinary(options.product ?? "openbao"),
      ports: portsOfWorker(),
      // A single node cannot lose an election, so it need not wait for one.
      ...(options.nodes === 1 && { multiplier: 1 }),
      ...options,
      clusterName,
      seal:
        seal.type === "shamir" ? seal : { type: "auto", stanza: await prepareSeal(seal, directory.path, clusterName) },
      directory: directory.path,
    }),
  );
  if (options.initialize !== false && options.storageStanza === undefined)
    await waitUntilSettled(cluster, options.nodes - (options.nonVoters ?? 0));
  const held = resources.move();
  return { ...cluster, [Symbol.asyncDispose]: async () => await held.disposeAsync() };
}
