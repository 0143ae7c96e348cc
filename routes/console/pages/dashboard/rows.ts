/** The routes of the dashboard and the list of endpoints. */
import { homeOf } from "../../reach.ts";
import { type ConsoleRow, ENDPOINT, get, post } from "../../table.ts";
import { endpointActivity, placeActivity } from "../charts/activity.tsx";
import { endpointList } from "../endpoint/list.tsx";
import { overview } from "../overview.tsx";
import { firstPage, startPage } from "../start.tsx";

export const dashboardRows: readonly ConsoleRow[] = [
  get("", "session", (c) => firstPage(c, homeOf(c.visitor.key))),
  get(`${ENDPOINT}/activity`, "webhooks:read", endpointActivity),
  get("/{scope}", "webhooks:read", overview),
  get("/{scope}/activity", "webhooks:read", placeActivity),
  get("/{scope}/start", "webhooks:manage", startPage),
  post("/{scope}/start", "webhooks:manage", startPage),
  get("/{scope}/endpoints", "webhooks:read", endpointList),
];
