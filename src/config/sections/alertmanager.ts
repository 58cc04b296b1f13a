import { z } from "zod";
import { AlertmanagerApi } from "./alertmanager-api.ts";
import { SecretSource } from "./values.ts";

const BasicAuth = z.strictObject({
  username: z.string().regex(/^[^:]+$/u, "a name without a colon"),
  password: SecretSource,
});

/** How Alertmanager authenticates to the webhook, and where sealwatch reaches it. */
export const Alertmanager = z
  .strictObject({
    token: SecretSource.optional().describe("Bearer token that Alertmanager must send."),
    basicAuth: BasicAuth.optional().describe(
      "User and password that Alertmanager must send. With `token` too, either is enough.",
    ),
    clientSans: z
      .array(z.string().min(1))
      .min(1)
      .optional()
      .describe(
        "Alertmanager's client certificate must have one of these names, and be verified by `exporter.webConfigFile`. A `token` or `basicAuth` is needed as well, if set.",
      ),
    api: AlertmanagerApi.optional().describe(
      "Alertmanager's API, for silences from Slack, the alerts in `status`, and `doctor`.",
    ),
  })
  .refine(
    ({ token, basicAuth, clientSans }) => (token ?? basicAuth ?? clientSans) !== undefined,
    "the webhook would take alerts from any sender; set token, basicAuth or clientSans",
  );
