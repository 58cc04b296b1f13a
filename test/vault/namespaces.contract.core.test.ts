import { renderPolicy } from "../../src/vocabulary/vault-policy.ts";
import { LOGINS, namespacesContract } from "../support/contracts/namespaces.contract.ts";
import { createSealable, createTokenIn, namespaceApi, post } from "../support/namespaces.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { describeWith } from "../support/real.ts";

describeWith(["openbao", "openssl"], "the namespaces of a real OpenBao", () => {
  namespacesContract(async () => {
    const cluster = await openBaoForTest({ nodes: 1 });
    for (const name of ["team", "team/sub", "other", "barred"]) await post(cluster, namespaceApi(name));
    await createSealable(cluster, "shut");
    await post(cluster, "sys/namespaces/shut/seal");
    await post(cluster, "sys/namespaces/api-lock/lock/barred");
    for (const [path, count] of Object.entries(LOGINS))
      for (let made = 0; made < count; made++) await post(cluster, path, { policies: ["default"] });
    return {
      ...cluster,
      createToken: async (rules, namespace) => await createTokenIn(cluster, namespace, renderPolicy(rules)),
    };
  });
});
