/** The routes of the dashboard, the list of endpoints and the code samples. */
import { endpointActivity, placeActivity } from "../attempts/interval.tsx";
import { verifyPage } from "../../help/verify.tsx";
import { homeOf } from "../../reach.ts";
import { type ConsoleRow, ENDPOINT, get, post, redirect } from "../../table.ts";
import { endpointList } from "../endpoint/list.tsx";
import { dashboard } from "./page.tsx";
import { resolvedIncidents } from "./resolved.tsx";

export const dashboardRows: readonly ConsoleRow[] = [
  get(
    "",
    "session",
    ({ visitor }) => redirect(`/console/${homeOf(visitor.key)}${visitor.portal ? "/endpoints" : ""}`),
  ),
  get(`${ENDPOINT}/activity`, "webhooks:read", endpointActivity),
  get("/{scope}", "webhooks:read", dashboard),
  get("/{scope}/activity", "webhooks:read", placeActivity),
  get("/{scope}/endpoints", "webhooks:read", endpointList),
  get("/{scope}/incidents/resolved", "webhooks:read", resolvedIncidents),
  get("/{scope}/verify", "webhooks:read", verifyPage),
  post("/{scope}/verify", "webhooks:manage", verifyPage),
];
