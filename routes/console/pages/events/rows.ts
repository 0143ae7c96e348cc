/** The routes of events: lists, search, details and erasure. */
import { type ConsoleRow, get, post } from "../../table.ts";
import { placeFailures } from "../attempts/failed.tsx";
import { eraseEventPage, eraseOwnerPage, erasurePage } from "../erasure/pages.tsx";
import { eventPage } from "../event/page.tsx";
import { rejectedPage } from "../rejected/page.tsx";
import { eventList } from "./list.tsx";
import { exportFailedAttempts } from "../export/download.ts";
import { find } from "../search/find.tsx";
import { exportEvents } from "./results.ts";

export const eventRows: readonly ConsoleRow[] = [
  get("/{scope}/events/rejected", "events:read", rejectedPage),
  get("/find", "session", find),
  get("/events/{event_id}", "events:read", eventPage),
  ...[get, post].flatMap((row) => [
    row("/events/{event_id}/erase", "erasure:manage", eraseEventPage),
    row("/{scope}/erase", "erasure:manage", eraseOwnerPage),
  ]),
  get("/{scope}/erasures/{payload_erasure_id}", "erasure:manage", erasurePage),
  get("/{scope}/attempts", "webhooks:read", placeFailures),
  get("/{scope}/attempts/export", "webhooks:read", exportFailedAttempts),
  get("/{scope}/events", "events:read", eventList),
  get("/{scope}/events/export", "events:read", exportEvents),
];
