import { covers } from "../../people/access/person.ts";
import { changesBlocks } from "../render/changes.ts";
import { needsRole, type ButtonHandler } from "./button.ts";
import { noticeModal, openForm } from "./form.ts";

const TITLE = "Recent changes";

export const showChanges: ButtonHandler = async (bot, { triggerId, slackId, value: cluster }) =>
  await openForm(bot, { triggerId, title: TITLE }, async () => {
    if (!covers((await bot.identify(slackId)).role, "viewer")) {
      bot.observer.refused("role");
      return needsRole("viewer", "see changes");
    }
    const view = await bot.insight.cluster(cluster);
    return noticeModal(TITLE, changesBlocks(view, { cluster, words: [], externalUrl: bot.externalUrl }));
  });
