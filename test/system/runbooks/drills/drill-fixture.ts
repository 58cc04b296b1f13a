import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { openBaoForTest, type TestClusterOptions } from "../../../support/openbao.ts";
import type { InstallOptions } from "../../../support/program/install.ts";
import { startProgram, type Program } from "../../../support/program/start-program.ts";

export type DrillOptions = InstallOptions<OpenBaoCluster>;
export type DrillFixture = Program<OpenBaoCluster>;

/** The program beside a real cluster. It reads the cluster at every scrape, because a drill scrapes to see something. */
export async function startDrill(cluster: TestClusterOptions, options: DrillOptions = {}): Promise<DrillFixture> {
  return await startProgram(await openBaoForTest({ clusterName: "prod", ...cluster }), {
    readInterval: "0s",
    ...options,
  });
}
