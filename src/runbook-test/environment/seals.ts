import { errors, type SimulatedResponse } from "../../sandbox/vault/route.ts";
import { createControls, type Simulation } from "../../sandbox/vault/simulated-cluster.ts";
import { nodeOf } from "../../sandbox/vault/state.ts";
import type { Reply } from "./in-process-transport.ts";

/** The seal in each node's configuration, which differs from that of the storage during a migration. */
export type SimulatedSeals = {
  /** Restarts the node with a seal of this type. */
  readonly reseal: (name: string, type: string) => Promise<void>;
  /** Migrates the storage if the leader was started with another seal. */
  readonly settle: () => void;
  /** Adjusts the node's reply, because the simulated Vault knows only the seal of the storage. */
  readonly around: (name: string, path: string, reply: Reply) => Reply;
};

export function createSimulatedSeals(simulation: Simulation): SimulatedSeals {
  const { state } = simulation;
  const controls = createControls(simulation);
  const original = state.settings.sealType;
  const configured = new Map<string, string>();
  const pending = new Set<string>();
  const sealOf = (name: string): string => configured.get(name) ?? original;
  const adjustResponse = (name: string, path: string, given: SimulatedResponse): SimulatedResponse => {
    if (configured.size === 0 || (path !== "sys/seal-status" && path !== "sys/health")) return given;
    const type = sealOf(name);
    const differs = !nodeOf(state, name).sealed && type !== state.settings.sealType;
    if (differs && state.settings.product === "openbao") return errors(500, "barrier seal type does not match");
    const { body } = given;
    if (path === "sys/health" || typeof body !== "object") return given;
    return { ...given, body: { ...body, type, recovery_seal: type !== "shamir", migration: pending.has(name) } };
  };
  return {
    reseal: async (name, type) => {
      await controls.stop(name);
      configured.set(name, type);
      pending.delete(name);
      await controls.start(name);
      if (type === state.settings.sealType) return;
      pending.add(name);
      controls.seal(name);
    },
    settle: () => {
      if (state.leader === undefined || !pending.has(state.leader)) return;
      Object.assign(state.settings, { sealType: sealOf(state.leader) });
      pending.clear();
    },
    around: (name, path, reply) =>
      reply.kind === "answer" ? { ...reply, response: adjustResponse(name, path, reply.response) } : reply,
  };
}
