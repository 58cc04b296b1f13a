import { callBudget } from "../../diagnosis/observation/call-budget.ts";
import { replicationStatus, type Replication } from "../../vault/endpoints/enterprise.ts";
import {
  gauge,
  withSamples,
  type Collector,
  type Family,
  type FamilyDeclaration,
  type Sample,
} from "../../exporter/collector.ts";

const DEADLINE_SHARE = 0.4;
const KIND = ["replication"];

const LABEL_HELP = "replication is dr or performance. Vault Enterprise only.";
const info = gauge(
  "sealwatch_replication_info",
  `1, with the mode (disabled, primary, secondary, bootstrapping) and the state (running, stream-wals, merkle-diff, merkle-sync, idle). ${LABEL_HELP}`,
  [...KIND, "mode", "state"],
);
const lastWal = gauge(
  "sealwatch_replication_last_wal",
  `Number of the last log entry that this cluster wrote. None while disabled. ${LABEL_HELP}`,
  KIND,
);
const lastRemoteWal = gauge(
  "sealwatch_replication_last_remote_wal",
  `Number of the last log entry that a secondary got; its primary's last_wal minus this is its lag. None on a primary. ${LABEL_HELP}`,
  KIND,
);
const connected = gauge(
  "sealwatch_replication_connected",
  `1 if a secondary's connection to its primary is ready, 0 if not. None on a primary. ${LABEL_HELP}`,
  KIND,
);
const knownSecondaries = gauge(
  "sealwatch_replication_known_secondaries",
  `Secondaries that a primary gave access to, used or not. None on a secondary. ${LABEL_HELP}`,
  KIND,
);
const connectedSecondaries = gauge(
  "sealwatch_replication_connected_secondaries",
  `Secondaries that a primary is connected to. None on a secondary. ${LABEL_HELP}`,
  KIND,
);
const FAMILIES = [info, lastWal, lastRemoteWal, connected, knownSecondaries, connectedSecondaries];

type NamedReplication = Replication & { readonly name: string };

/** Other editions and OpenBao do not replicate, and get no samples. */
export const replication: Collector = {
  name: "replication",
  help: "Replication of Vault Enterprise (disaster recovery and performance), from the active node.",
  families: FAMILIES,
  policy: [],
  async collect(context) {
    const probes = await context.probes();
    if (!probes.some(({ health }) => health?.enterprise === true)) return familiesOf([]);
    const active = await context.active();
    const { dr, performance } = await active.read(replicationStatus, callBudget(context, DEADLINE_SHARE));
    return familiesOf([
      ...(dr ? [{ name: "dr", ...dr }] : []),
      ...(performance ? [{ name: "performance", ...performance }] : []),
    ]);
  },
};

function familiesOf(kinds: readonly NamedReplication[]): readonly Family[] {
  return [
    withSamples(
      info,
      kinds.map(({ name, mode, state }) => ({ labels: { replication: name, mode, state }, value: 1 })),
    ),
    perKind(lastWal, (kind) => kind.lastWal),
    perKind(lastRemoteWal, (kind) => kind.lastRemoteWal),
    perKind(connected, ({ connectionState }) =>
      connectionState === undefined ? undefined : Number(connectionState === "ready"),
    ),
    perKind(knownSecondaries, (kind) => kind.knownSecondaries),
    perKind(connectedSecondaries, (kind) => kind.connectedSecondaries),
  ];

  function perKind(family: FamilyDeclaration, read: (kind: NamedReplication) => number | undefined): Family {
    const samples = kinds.flatMap((kind): readonly Sample[] => {
      const value = read(kind);
      return value === undefined ? [] : [{ labels: { replication: kind.name }, value }];
    });
    return withSamples(family, samples);
  }
}
