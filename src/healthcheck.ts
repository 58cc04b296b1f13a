/*
 * Asks the server in this container whether it is healthy, for the image's HEALTHCHECK; exit code 0 when it is. The server may speak TLS, which only its
 * own configuration knows, so both are tried. Its certificate is made out to another name than 127.0.0.1, and nothing secret is sent: it is not checked.
 */
import http from "node:http";
import https from "node:https";

const where = { host: "127.0.0.1", port: 9410, path: "/-/healthy", rejectUnauthorized: false, timeout: 4000 };

async function ask(get: typeof http.get | typeof https.get): Promise<boolean> {
  return await new Promise((resolve) => {
    const request = get(where, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    request.on("timeout", () => request.destroy());
    // A server that wants a certificate of its clients answers with an alert: it lives, and more it tells nobody.
    request.on("error", ({ message }) =>
      resolve(/alert (?:certificate required|handshake failure|bad certificate)/u.test(message)),
    );
  });
}

process.exit((await ask(http.get)) || (await ask(https.get)) ? 0 : 1);
