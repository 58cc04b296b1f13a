import type { Clock } from "../../../lib/clock.ts";
import type { JsonObject } from "../json-object.ts";
import type { StandInApp } from "../workspace.ts";
import type { Delivery, EnvelopeKind } from "./delivery.ts";
import type { SocketMode } from "./socket-mode.ts";

/** Delivers what people do to the app. */
export type Dispatcher = {
  /** Makes one attempt. */
  readonly deliver: (kind: EnvelopeKind, payload: JsonObject) => Promise<Delivery>;
  /** Whether the app can be reached now. */
  readonly reaches: () => boolean;
};

export function createDispatcher(sockets: SocketMode): Dispatcher {
  return {
    deliver: async (kind, payload) => {
      const result = await sockets.attempt({ kind, payload });
      return result.outcome === "acked" ? result : { outcome: "dispatch_failed" };
    },
    reaches: () => sockets.connections() > 0,
  };
}

/** Delivers the events of the Events API. */
export type EventFeed = { readonly publish: (event: JsonObject) => Promise<Delivery> };

type EventContext = {
  readonly app: StandInApp;
  readonly clock: Clock;
  readonly event: JsonObject;
  readonly eventId: string;
};

export function wrapEvent({ app, clock, event, eventId }: EventContext): JsonObject {
  return {
    token: "stand-in-verification-token",
    team_id: app.teamId,
    context_team_id: app.teamId,
    context_enterprise_id: app.enterpriseId ?? null,
    api_app_id: app.appId,
    event,
    type: "event_callback",
    event_id: eventId,
    event_time: Math.floor(clock.now() / 1000),
    authorizations: [
      {
        enterprise_id: app.enterpriseId ?? null,
        team_id: app.orgTeams === undefined ? app.teamId : null,
        user_id: app.userId,
        is_bot: true,
        is_enterprise_install: app.orgTeams !== undefined,
      },
    ],
    is_ext_shared_channel: false,
  };
}
