/**
 * A snapshot's rows in the forms of store format 10: a source of a further provider under a built-in type's name, a list
 * of payload versions, and an event of low priority under a UUIDv7 idempotency key.
 */
import { uuidV7 } from "../../../clients/js/internal/uuid.js";
import { siteOf } from "../../actors/accounts/deletion/support.ts";

export const GITLAB_HANDLER_URL = "https://gitlab-handler.example.com/in";
export const IMPORT_URL = "https://import.example.com/in";
const TOKEN = "the-secret-token", TYPE = "order.imported";

export const sendPush = (site, url, id) =>
  site.ok("POST", url, { object_kind: "push" }, undefined, {
    "x-gitlab-token": TOKEN,
    "idempotency-key": id,
    "x-acme-team": "core",
  });

export const sendImported = (site, requestKey) =>
  site.ok("POST", "/v1/events", { tenant: "ten", type: TYPE, data: 1, priority: "low" }, undefined, {
    "idempotency-key": requestKey,
  });

export async function format10(w) {
  const site = await siteOf(w), base = "/v1/tenants/ten";
  const { url } = await site.ok("POST", `${base}/sources`, {
    name: "billing",
    provider: "gitlab",
    secrets: [TOKEN],
    forward_headers: ["X-Acme-*"],
  });
  await site.ok("POST", `${base}/webhooks`, { url: GITLAB_HANDLER_URL, source: "billing" });
  await site.ok("PUT", `${base}/event-types/${TYPE}`, {});
  await site.ok("PUT", "/v1/payload-versions", { versions: ["v1"] });
  const endpoint = await site.ok("POST", `${base}/webhooks`, { url: IMPORT_URL, events: [TYPE] });
  await sendPush(site, url, "push-1");
  const requestKey = uuidV7({ randomUUID: () => "00000000-0000-4000-8000-000000000001" }, w.now());
  const { event } = await sendImported(site, requestKey);
  await w.settle();
  return { key: site.token, url, requestKey, event: event.id, endpoint: endpoint.id };
}
