import { isTerminating, pathOf, type Claim, type Release, type Snapshot } from "./objects.ts";

type Controller = Release & { readonly removeData: (pod: string) => Promise<void> };

const PROTECTION = "kubernetes.io/pvc-protection";

/** Binds new claims, and lets a deleted one go, with its data, once no pod uses it. */
export async function reconcileClaims(controller: Controller, { claims, pods }: Snapshot): Promise<void> {
  const used = new Set(
    pods.flatMap(({ spec }) => spec.volumes ?? []).map((each) => each.persistentVolumeClaim?.claimName),
  );
  for (const claim of claims) {
    if (claim.status?.phase !== "Bound") await bind(controller, claim);
    else if (isTerminating(claim) && !used.has(claim.metadata.name)) await letGo(controller, claim);
  }
}

async function bind(controller: Controller, { metadata, spec }: Claim): Promise<void> {
  const status = { phase: "Bound", accessModes: spec.accessModes, capacity: spec.resources?.requests };
  await controller.api.admin("PATCH", pathOf(controller, "persistentvolumeclaims", metadata.name, "status"), {
    status,
  });
}

async function letGo(controller: Controller, { metadata }: Claim): Promise<void> {
  const { name, resourceVersion, finalizers = [] } = metadata;
  if (!finalizers.includes(PROTECTION)) return;
  const pod = /^(?:data|vault-raft)-(.+)/u.exec(name)?.[1];
  if (pod !== undefined) await controller.removeData(pod);
  await controller.api.admin("PATCH", pathOf(controller, "persistentvolumeclaims", name), {
    metadata: { resourceVersion, finalizers: finalizers.filter((each) => each !== PROTECTION) },
  });
}
