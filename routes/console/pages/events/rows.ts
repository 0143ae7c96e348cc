/** The routes of events: lists, search, details and erasure. */
import { holds } from "../../../../actors/accounts/reach.ts";
import { type ConsoleRow, get, moved, post } from "../../table.ts";
import { eraseEventPage, eraseOwnerPage, erasurePage } from "../erasure/pages.tsx";
import { eventPage } from "../event/page.tsx";
import { rejectedPage } from "../rejected/page.tsx";
import { eventList } from "./list.tsx";
import { exportFailedAttempts } from "../export/download.ts";
import { find } from "../search/find.tsx";
import { exportEvents } from "./results.ts";

const toUndelivered = moved("/{scope}/attempts", "/{scope}/events?status=undelivered");
/** A key that cannot read events finds its failed attempts at the endpoints. */
const toEndpoints = moved("/{scope}/attempts", "/{scope}/endpoints");

export const eventRows: readonly ConsoleRow[] = [
  get("/{scope}/events/rejected", "events:read", rejectedPage),
  get("/find", "session", find),
  get("/events/{event_id}", "events:read", eventPage),
  ...[get, post].flatMap((row) => [
    row("/events/{event_id}/erase", "erasure:manage", eraseEventPage),
    row("/{scope}/erase", "erasure:manage", eraseOwnerPage),
  ]),
  get("/{scope}/erasures/{payload_erasure_id}", "erasure:manage", erasurePage),
  {
    ...toUndelivered,
    handler: (c) => (holds(c.visitor.key, "events:read") ? toUndelivered : toEndpoints).handler(c),
  },
  get("/{scope}/attempts/export", "webhooks:read", exportFailedAttempts),
  get("/{scope}/events", "events:read", eventList),
  get("/{scope}/events/export", "events:read", exportEvents),
  moved("/{scope}/live", "/{scope}/events"),
];
