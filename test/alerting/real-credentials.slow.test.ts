import { mkdtemp } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { startReadyApp } from "../../src/app/app.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { settingsOf } from "../support/program/settings.ts";
import { recordingLogger } from "../app/recording-logger.ts";
import { writeSettings } from "../app/settings-files.ts";
import { HASH, makeCertificate, PASSWORD, writeWebConfig } from "../config/web-files.ts";
import { postAlerts, startAlertmanagerWith } from "../support/alertmanager.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

const SECRETS = { token: "canary-of-the-token", password: "canary:of the password" };

/** Parts of Alertmanager's `http_config`. */
const BEARER = { authorization: { credentials: SECRETS.token } };
const LOGIN = { basic_auth: { username: "alertmanager", password: SECRETS.password } };
const LOGIN_OF_PAGES = { basic_auth: { username: "prometheus", password: PASSWORD } };

type Sender = {
  readonly name: string;
  /** The certificate `forged` has Alertmanager's name, but comes from another CA. */
  readonly certificate?: "alertmanager" | "prometheus" | "forged";
  readonly sends?: object;
  /** The reason that sealwatch logs for the refusal. If it is absent, the alert must be stored. */
  readonly refused?: string;
};

/** Each port has TLS, and requires a login for the web UI and the metrics. */
const PORTS: readonly { name: string; clientAuth: string; section: object; senders: readonly Sender[] }[] = [
  {
    name: "a token and a login, on a port that demands a certificate of every client",
    clientAuth: "RequireAndVerifyClientCert",
    section: { token: { env: "token" }, basicAuth: { username: "alertmanager", password: { env: "password" } } },
    senders: [
      { name: "the token", certificate: "alertmanager", sends: BEARER },
      { name: "the login", certificate: "alertmanager", sends: LOGIN },
      { name: "the token without a certificate", sends: BEARER, refused: "it showed no certificate" },
      { name: "a certificate alone", certificate: "alertmanager", refused: "set http_config.authorization" },
      { name: "the login of the pages", certificate: "prometheus", sends: LOGIN_OF_PAGES, refused: "the same secret" },
    ],
  },
  {
    name: "clientSans alone, on a port that browsers reach without a certificate",
    clientAuth: "VerifyClientCertIfGiven",
    section: { clientSans: ["alertmanager.example"] },
    senders: [
      { name: "its certificate", certificate: "alertmanager" },
      { name: "another client's certificate", certificate: "prometheus", refused: "none of the names" },
      { name: "no certificate", sends: LOGIN_OF_PAGES, refused: "no client certificate was shown" },
    ],
  },
  {
    name: "clientSans, on a port that verifies no certificate",
    clientAuth: "RequireAnyClientCert",
    section: { clientSans: ["alertmanager.example"] },
    senders: [{ name: "a certificate with its name", certificate: "forged", refused: "needs verified client" }],
  },
];

describeWith(["alertmanager", "openssl"], "a real Alertmanager and a webhook", () => {
  describe.each(PORTS)("with $name:", ({ clientAuth, section, senders }) => {
    const resources = new AsyncDisposableStack();
    const { logger, entries } = recordingLogger();
    let alertmanager: string;
    let stored: () => Promise<readonly (string | undefined)[]>;

    beforeAll(async () => {
      const { path } = resources.use(await temporaryDirectory());
      const webConfigFile = await protect(path, clientAuth);
      const { file } = await writeSettings(path, {
        runbooks: { directory: await mkdtemp(join(path, "none")) },
        alertmanager: section,
        exporter: { webConfigFile },
      });
      const app = await startReadyApp({ settings: await settingsOf(file, SECRETS), env: SECRETS, logger });
      resources.defer(app.stop);
      stored = async () => (await app.core.store.alerts.list()).map(({ alerts }) => alerts[0]?.labels["sender"]);
      const config = receiversOf(senders, `${app.address}/alertmanager`, path);
      alertmanager = resources.use(await startAlertmanagerWith(path, config)).address;
    });

    afterAll(async () => await resources.disposeAsync());

    it.each(senders.map((each) => ({ ...each, is: each.refused === undefined ? "taken" : "refused" })))(
      "$name is $is",
      async ({ name, refused }) => {
        await postAlerts(alertmanager, [{ labels: { alertname: "Unheard", runbook: "unknown", sender: name } }]);

        await waitFor(refused ?? "the stored alert", async () => {
          const isThere =
            refused === undefined ? (await stored()).includes(name) : JSON.stringify(entries).includes(refused);
          return isThere || undefined;
        });

        expect((await stored()).includes(name)).toBe(refused === undefined);
        expect(JSON.stringify(entries)).not.toContain("canary");
      },
    );
  });
});

/** Makes the certificates, and gives the file of the web configuration. */
async function protect(directory: string, clientAuth: string): Promise<string> {
  const [ca, other] = [
    await makeCertificate(directory, { name: "ca" }),
    await makeCertificate(directory, { name: "other" }),
  ];
  await makeCertificate(directory, { name: "server", san: "IP:127.0.0.1", by: ca });
  for (const name of ["alertmanager", "prometheus"])
    await makeCertificate(directory, { name, san: `DNS:${name}.example`, by: ca });
  await makeCertificate(directory, { name: "forged", san: "DNS:alertmanager.example", by: other });
  const authority = clientAuth.includes("Verify") ? { client_ca_file: "ca.crt" } : {};
  const tls = { cert_file: "server.crt", key_file: "server.key", client_auth_type: clientAuth, ...authority };
  return await writeWebConfig(
    directory,
    JSON.stringify({ tls_server_config: tls, basic_auth_users: { prometheus: HASH } }),
  );
}

/** One route and one receiver for each sender. */
function receiversOf(senders: readonly Sender[], url: string, directory: string): object {
  const routes = senders.map(({ name }) => ({ matchers: [`sender = "${name}"`], receiver: name }));
  const receivers = senders.map(({ name, certificate, sends }) => {
    const own = certificate && { cert_file: `${certificate}.crt`, key_file: `${certificate}.key` };
    const http = { ...sends, tls_config: { ca_file: join(directory, "ca.crt"), ...own } };
    return { name, webhook_configs: [{ url, http_config: http }] };
  });
  return { route: { receiver: "none", group_wait: "0s", routes }, receivers: [{ name: "none" }, ...receivers] };
}
