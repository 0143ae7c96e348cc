/** The routes of an endpoint's page. */
import { type ConsoleRow, ENDPOINT, get, post } from "../../table.ts";
import { deliveriesPage, deliveryPage } from "../deliveries.tsx";
import { redeliver } from "../delivery/page.tsx";
import { exportDeliveries } from "../export/download.ts";
import { sendTest, setEnabled, setPaused, verifyEndpoint } from "./acts.tsx";
import { decide } from "./order.tsx";
import { endpointPage } from "./page.tsx";

export const endpointRows: readonly ConsoleRow[] = [
  get(ENDPOINT, "webhooks:read", endpointPage),
  post(`${ENDPOINT}/enable`, "webhooks:manage", (c) => setEnabled(c, true)),
  post(`${ENDPOINT}/disable`, "webhooks:manage", (c) => setEnabled(c, false)),
  post(`${ENDPOINT}/pause`, "webhooks:manage", (c) => setPaused(c, true)),
  post(`${ENDPOINT}/resume`, "webhooks:manage", (c) => setPaused(c, false)),
  post(`${ENDPOINT}/verify`, "webhooks:manage", verifyEndpoint),
  post(`${ENDPOINT}/skip`, "webhooks:manage", (c) => decide(c, "skip")),
  post(`${ENDPOINT}/send-again`, "webhooks:manage", (c) => decide(c, "replay")),
  post(`${ENDPOINT}/test`, "webhooks:manage", sendTest),
  get(`${ENDPOINT}/deliveries`, "webhooks:read", deliveriesPage),
  get(`${ENDPOINT}/deliveries/export`, "webhooks:read", exportDeliveries),
  get(`${ENDPOINT}/deliveries/{delivery_id}`, "webhooks:read", deliveryPage),
  post(`${ENDPOINT}/deliveries/{delivery_id}/redeliver`, "webhooks:manage", redeliver),
];
