/* Started by run.ts inside the cluster: uses sealwatch beside three servers, as it says to. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { startReleaseTarget } from "../package/release-target.ts";
import { addBackups, IN_SEALWATCH, installSealwatch, printedByInit } from "./install.ts";
import { KMS_HOST, KMS_KEY, KMS_TOKEN, setKmsAccess } from "./kms.ts";
import { answers, asAlice, carryOut } from "./on-call.ts";
import { publish } from "./publish.ts";
import { activePod, asRoot, inPod, KUBECTL, startServers, typeShares, valueOf } from "./servers.ts";
import {
  binary,
  imageOf,
  isTransit,
  newVersion,
  pods,
  product,
  RELEASE,
  serversChart,
  statefulSet,
  workDirectory,
} from "./setting.ts";
import { attend, eventually, portForward, shell, type Reaction } from "./shell.ts";

const SEALWATCH = `${IN_SEALWATCH} sealwatch`;

async function check<T>(name: string, task: () => Promise<T>): Promise<T> {
  const startedAt = performance.now();
  const result = await task();
  process.stdout.write(`passed ${((performance.now() - startedAt) / 1000).toFixed(0).padStart(4)} s  ${name}\n`);
  return result;
}

const podIds = async (): Promise<readonly string[]> => (await valueOf("pods", ".items[*].metadata.uid")).split(" ");
const replacedSince = async (before: readonly string[]): Promise<readonly string[]> =>
  await podIds().then((now) => pods.filter((_, index) => now[index] !== before[index]));

async function crashLoop(pod: string): Promise<void> {
  await shell(`${KUBECTL} delete pod ${pod}`);
  await eventually(`${KUBECTL} get pod ${pod} | grep CrashLoopBackOff`);
}

// The imports have read the manuals from the current directory, which was the checkout.
process.chdir(workDirectory);

await using target = await startReleaseTarget();
const published = await check("the release is published", async () => await publish(target));

await check("three servers start, vote, and label their pods", startServers);

await check("the steps of `init --helm` install the published chart and image, and `helm test` passes", async () => {
  await installSealwatch(published);
  const image = "jsonpath={.items[*].spec.containers[*].image}";
  assert.equal(await shell(`kubectl --namespace sealwatch get pods --output '${image}'`), published.pinnedImage);
  await shell("helm test sealwatch --namespace sealwatch");
});

await check("doctor finds no problem, and each pod's logs are connected", async () => {
  const report = await shell(await printedByInit("-- sealwatch doctor"));
  process.stderr.write(`${report}\n`);
  assert.match(report, /ok +token +logged in by kubernetes/u);
  for (const pod of pods) assert.match(report, new RegExp(`ok +logs .*${pod}.*read from its pod`, "u"));
  assert.match(report, /ok +audit-log .*the last record from its pod/u);
});

/** Runs the printed test of the key in a server's pod, and answers with its result. */
function testsKms(pod: string, answer = { works: "works", fails: "denied" }): readonly Reaction[] {
  let result = "";
  const test = async (command: string): Promise<void> => {
    const filled = command.replace("KMS_ADDRESS", `http://${KMS_HOST}`).replace("KEY", KMS_KEY);
    const output = await shell(`${inPod(pod)} sh`, `VAULT_TOKEN=${KMS_TOKEN} ${filled} 2>&1 || true`);
    assert.match(output, /ciphertext|permission denied/u);
    result = output.includes("ciphertext") ? answer.works : answer.fails;
  };
  return [[/(\w+ write -address=KMS_ADDRESS .*)/u, test], answers(() => result)];
}

await check("sealed-node brings back a leader that was sealed, and touches no other pod", async () => {
  const [pod, before] = [await activePod(), await podIds()];
  await asRoot(`${binary} operator seal`);
  await shell(`${KUBECTL} wait --for=condition=Ready=false --timeout=2m pod/${pod}`);

  await carryOut(`sealed-node ${pod}`, testsKms(pod));

  assert.deepEqual(await replacedSince(before), isTransit ? [pod] : []);
});

if (isTransit)
  await check("sealed-node quotes why a pod exits while the KMS denies access, and sees it return", async () => {
    // A standby, because a leader that is elected without its KMS reports that failure for ten minutes.
    const leader = await activePod();
    const standby = leader === pods[1] ? pods[2] : pods[1];
    await setKmsAccess("deny");
    await crashLoop(standby);
    const before = await podIds();
    assert.match(await attend(`${SEALWATCH} status`, []), /exited.*permission denied/u);
    // The first form appears once the leader has noticed the failure too.
    const asksForAccess = /check the token's expiry and policy|Every start fails .* The KMS refuses this node/u;
    const keyOwner: Reaction = [asksForAccess, async () => await setKmsAccess("update")];

    const shown = await carryOut(`sealed-node ${standby}`, [...testsKms(leader), keyOwner]);

    assert.match(shown, /permission denied/u);
    assert.deepEqual(await replacedSince(before), []);
  });

await check("backups are added with the script that the pod prints", async () => await addBackups(published));

await check("a Secret that is made later reaches the pod without a restart", async () => {
  await asRoot(`${binary} policy write drill - <<'EOF'\n${await shell(`${SEALWATCH} policy drill`)}\nEOF`);
  const token = await asRoot(`${binary} token create -policy=drill -field=token`);
  await shell("cat | kubectl --namespace sealwatch create secret generic drill --from-file=token=/dev/stdin", token);
  await eventually(`${IN_SEALWATCH} test -s /etc/sealwatch/secrets/drill/token`);
});

const DRILL = `${SEALWATCH} drill restore --from nightly`;
const leftByDrills = async (): Promise<string> =>
  await shell("kubectl --namespace vault-drills get pods,networkpolicies --output name");

await check("a restore drill does not begin while nothing enforces its NetworkPolicy", async () => {
  await shell(`${SEALWATCH} snapshot save --to nightly`);
  assert.match(await attend(DRILL, []), /cannot start .* reached a port that its NetworkPolicy forbids/u);
  assert.equal(await leftByDrills(), "");
});

await check("under kube-router it passes, unsealed by the KMS or with the printed command", async () => {
  const firewall = ["--run-router=false", "--run-service-proxy=false", "--enable-cni=false"];
  const where = [`--kubeconfig=${process.env["KUBECONFIG"]}`, "--service-cluster-ip-range=10.96.0.0/24"];
  spawn("kube-router", [...firewall, ...where], { stdio: "ignore" }).unref();
  const holders: Reaction = [/0 of 2 key shares .* (kubectl exec .* unseal)/u, typeShares];
  assert.match(await attend(DRILL, [holders]), /^Passed: /mu);
  assert.equal(await leftByDrills(), "");
});

await check("lost-peer gives a server with a broken volume a new claim and a new pod, and it votes", async () => {
  const [, , pod] = pods;
  const volume = await valueOf(`pvc/data-${pod}`, ".spec.volumeName");
  await shell(`${inPod(pod)} sh`, `cd /${product}/data && head -c 100000 /dev/urandom > junk && mv junk vault.db`);
  await crashLoop(pod);
  assert.match(await attend(`${SEALWATCH} status`, []), /exited.*invalid database/u);

  await carryOut(`lost-peer ${pod}`, [[/is gone: (sealwatch answer .*)/u, asAlice], answers(() => "replace")]);

  assert.notEqual(await valueOf(`pvc/data-${pod}`, ".spec.volumeName"), volume);
  assert.equal((await asRoot(`${binary} operator raft list-peers`)).match(/:8201 /gu)?.length, 3);
});

await check("upgrade replaces each pod, the active one last, and leaves the update strategy as it was", async () => {
  const leader = await activePod();
  const chartVersion = await shell(`helm show chart ${serversChart} | sed -n 's/^version: //p'`);
  const fill = (command: string): string =>
    command.replace("CHART_VERSION", chartVersion).replace("RELEASE CHART", `${RELEASE} ${serversChart}`);
  const helm: Reaction = [/\$ (helm upgrade .*)/u, async (command) => await shell(fill(command))];

  await carryOut(`upgrade version=${newVersion} stable=5s`, [
    helm,
    ...testsKms(pods[0], { works: "yes", fails: "no" }),
  ]);

  const images = await valueOf("pods", ".items[*].spec.containers[0].image");
  assert.equal(images, pods.map(() => imageOf(newVersion)).join(" "));
  assert.equal(await valueOf("pods --sort-by .metadata.creationTimestamp", ".items[2].metadata.name"), leader);
  const strategy = await valueOf(`statefulset/${statefulSet}`, ".spec.updateStrategy.type");
  assert.equal(strategy, isTransit ? "OnDelete" : "RollingUpdate");
});

await check("the pod never restarted under its memory limit, and a new one has the runs", async () => {
  const restarts = "jsonpath={.items[*].status.containerStatuses[*].restartCount}";
  assert.equal(await shell(`kubectl --namespace sealwatch get pods --output '${restarts}'`), "0");
  await shell("kubectl --namespace sealwatch rollout restart deployment/sealwatch");
  await shell("kubectl --namespace sealwatch rollout status deployment/sealwatch");
  using _forward = await portForward(await printedByInit("port-forward"));
  const status = await printedByInit("--id-token-file");
  const runs = await shell(status.replace("sealwatch status", "sealwatch runs").replace("NAME", "secrets/bob"));
  assert.match(runs, /upgrade +prod +resolved.*lost-peer +prod +resolved.*sealed-node +prod +resolved/su);
});
