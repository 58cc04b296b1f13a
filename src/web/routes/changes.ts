import type { RequestHandler } from "express";
import { sendPage } from "../page.ts";
import { changesPage } from "../pages/changes-page.ts";
import { refusedPage } from "../pages/error-pages.ts";
import { maySeeLogs, queryText, type Web } from "./web.ts";

const REFUSAL =
  "Only a signed-in person with a role sees the audit log's names and paths. In a terminal, run: sealwatch changes";

export function showChanges({ clusters, poll }: Web): RequestHandler {
  return async ({ query }, response) => {
    if (!maySeeLogs(response)) return sendPage(response, refusedPage(REFUSAL));
    const search = { cluster: queryText(query["cluster"]), words: queryText(query["q"]) };
    const wanted = clusters().filter(({ name }) => search.cluster === "" || name === search.cluster);
    sendPage(response, changesPage(await Promise.all(wanted.map(async (each) => await poll(each))), search));
  };
}
