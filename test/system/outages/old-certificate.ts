import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { connect } from "node:tls";
import { systemClock } from "../../../src/app/system.ts";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { openssl, reload } from "./operator.ts";

/** Only `openssl ca` can date a certificate back. */
const AUTHORITY = `[ca]
default_ca = own
[own]
database = issued.txt
new_certs_dir = .
certificate = ca.pem
private_key = ca.key
rand_serial = yes
default_md = sha256
policy = any
[any]
commonName = supplied
`;

/** Makes a node serve a 90-day certificate that expires in `daysLeft` days, while a valid one is on its disk. */
export async function showOldCertificate(cluster: OpenBaoCluster, node: OpenBaoNode, daysLeft: number): Promise<void> {
  const cwd = dirname(cluster.caFile);
  const file = join(cwd, `${node.name}.pem`);
  const [good, goodSerial] = [await readFile(file), await shownSerial(node)];
  await writeFile(join(cwd, "ca.cnf"), AUTHORITY);
  await writeFile(join(cwd, "issued.txt"), "");
  const dates = ["-startdate", inDays(daysLeft - 90), "-enddate", inDays(daysLeft)];
  const files = ["-config", "ca.cnf", "-in", `${node.name}.csr`, "-extfile", `${node.name}.ext`, "-out", file];
  await openssl(cluster, ["ca", "-batch", "-notext", ...files, ...dates]);
  reload(node);
  await waitFor("the old certificate", async () => ((await shownSerial(node)) === goodSerial ? undefined : true));
  await writeFile(file, good);
}

function inDays(days: number): string {
  return new Date(systemClock.now() + days * 86_400_000).toISOString().replaceAll(/[-:T]|[.]\d+/gu, "");
}

async function shownSerial({ address }: OpenBaoNode): Promise<string> {
  const socket = connect({ host: "127.0.0.1", port: Number(new URL(address).port), rejectUnauthorized: false });
  await once(socket, "secureConnect");
  const { serialNumber } = socket.getPeerCertificate();
  socket.destroy();
  return serialNumber;
}
