/** The routes of an endpoint's page. */
import { ofFeature } from "../../offers.ts";
import { type ConsoleRow, ENDPOINT, get, post } from "../../table.ts";
import { endpointFailures } from "../attempts/failed.tsx";
import { endpointHistory } from "../audit/history.tsx";
import { toDeliveries } from "../delivery/query.ts";
import { resendEvent } from "../delivery/resend.ts";
import { exportDeliveries } from "../export/download.ts";
import { setState, verifyEndpoint } from "./acts.tsx";
import { skipEvent } from "./order.tsx";
import { endpointPage } from "./page.tsx";
import { sendTest, testDialog } from "./send_test.tsx";
import { usagePage } from "../versions/usage.tsx";

export const endpointRows: readonly ConsoleRow[] = [
  get(ENDPOINT, "webhooks:read", endpointPage),
  post(`${ENDPOINT}/enable`, "webhooks:operate", (c) => setState(c, { enabled: true })),
  post(`${ENDPOINT}/disable`, "webhooks:manage", (c) => setState(c, { enabled: false })),
  post(`${ENDPOINT}/pause`, "webhooks:operate", (c) => setState(c, { paused: true })),
  post(`${ENDPOINT}/resume`, "webhooks:operate", (c) => setState(c, { paused: false })),
  post(`${ENDPOINT}/verify`, "webhooks:operate", verifyEndpoint),
  post(`${ENDPOINT}/skip`, "webhooks:manage", skipEvent),
  get(`${ENDPOINT}/test`, "webhooks:operate", testDialog),
  post(`${ENDPOINT}/test`, "webhooks:operate", sendTest),
  ...ofFeature("resend", [post(`${ENDPOINT}/events/{event_id}/resend`, "webhooks:operate", resendEvent)]),
  ...ofFeature("export", [get(`${ENDPOINT}/deliveries/export`, "webhooks:read", exportDeliveries)]),
  get(`${ENDPOINT}/history`, "webhooks:read", endpointHistory),
  get(`${ENDPOINT}/attempts`, "webhooks:read", endpointFailures),
  get(`${ENDPOINT}/deliveries`, "webhooks:read", toDeliveries),
  get(`${ENDPOINT}/deliveries/{delivery_id}`, "webhooks:read", toDeliveries),
  get("/{scope}/payload-versions", "webhooks:read", usagePage),
];
