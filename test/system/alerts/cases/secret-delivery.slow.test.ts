import { externalSecret, ready, store } from "../../../features/secret-delivery/objects.ts";
import { apply, DELIVERY_NEEDS, startDelivery } from "../../../features/secret-delivery/real-delivery.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { runTestCases } from "./run-test-cases.ts";

describeOnBoth([...DELIVERY_NEEDS, "prometheus", "alertmanager"], "alerts of secret delivery", (product) => {
  let kubernetes;
  const fail = (make, path) => async () => {
    await apply(kubernetes.api, make(path, ready(Date.now() - 3_600_000, "denied")));
    return async () => await apply(kubernetes.api, make(path, ready(Date.now())));
  };
  const testCases = [
    {
      alert: "VaultInjectorFailing",
      how: "The webhook of a stand-in injector gets another CA",
      provoke: async () => {
        await kubernetes.setCa("wrong");
        return async () => await kubernetes.setCa("right");
      },
    },
    { alert: "VaultSecretStoreFailing", how: "The test marks a store as not ready", provoke: fail(store, "vault") },
    {
      alert: "VaultSecretsNotSynced",
      how: "The test marks an ExternalSecret as not ready",
      provoke: fail(externalSecret, "shop/app"),
    },
  ];

  runTestCases(product, testCases, async (hold) => {
    kubernetes = await startDelivery();
    hold(kubernetes);
    return { ...kubernetes.options, cluster: { nodes: 1 } };
  });
});
