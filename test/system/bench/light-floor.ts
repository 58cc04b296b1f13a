/*
 * The floor of light.ts: `node light-floor.js ADDRESS…` is a bare server with express and prom-client. At each scrape it
 * asks every node whether it is sealed. It prints its port.
 */
import type { AddressInfo } from "node:net";
import express from "express";
import { collectDefaultMetrics, Gauge, register } from "prom-client";

collectDefaultMetrics();
const sealed = new Gauge({ name: "vault_sealed", help: "1 if the node is sealed.", labelNames: ["node"] });

async function readSeal(node: string): Promise<void> {
  const status = (await (await fetch(`${node}/v1/sys/seal-status`)).json()) as { sealed: boolean };
  sealed.set({ node }, Number(status.sealed));
}

const server = express()
  .get("/metrics", async (_request, response) => {
    await Promise.all(process.argv.slice(2).map(readSeal));
    response.type(register.contentType).send(await register.metrics());
  })
  .listen(0, "127.0.0.1", () => process.stdout.write(`${(server.address() as AddressInfo).port}\n`));
