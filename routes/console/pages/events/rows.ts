/** The routes of events: lists, search, details and erasure. */
import { type ConsoleRow, get, post } from "../../table.ts";
import { attemptsPage } from "../attempts.tsx";
import { eraseEventPage, eraseOwnerPage, erasurePage } from "../erasure/pages.tsx";
import { eventPage } from "../event.tsx";
import { eventList } from "./list.tsx";
import { exportFailedAttempts } from "../export/download.ts";
import { find } from "../find.tsx";
import { livePage } from "../live.tsx";
import { exportEvents } from "../search/results.ts";

export const eventRows: readonly ConsoleRow[] = [
  get("/find", "session", find),
  get("/events/{event_id}", "events:read", eventPage),
  ...[get, post].flatMap((row) => [
    row("/events/{event_id}/erase", "erasure:manage", eraseEventPage),
    row("/{scope}/erase", "erasure:manage", eraseOwnerPage),
  ]),
  get("/{scope}/erasures/{payload_erasure_id}", "erasure:manage", erasurePage),
  get("/{scope}/attempts", "webhooks:read", attemptsPage),
  get("/{scope}/attempts/export", "webhooks:read", exportFailedAttempts),
  get("/{scope}/events", "events:read", eventList),
  get("/{scope}/events/export", "events:read", exportEvents),
  get("/{scope}/live", "events:read", livePage),
];
