/** A snapshot's rows in the forms of store format 9: a source with its event, and an event with headers and an older form. */
import { siteOf } from "../../actors/accounts/deletion/support.ts";
import { SECRET, stripeHeader } from "../../routes/api/sources/support.ts";

export const HANDLER_URL = "https://handler.example.com/in", PINNED_URL = "https://pinned.example.com/in";
export const FORM = "id=evt_1&type=invoice.paid";

export const sendForm = (w, site, url) =>
  site.ok("POST", url, FORM, undefined, {
    "content-type": "application/x-www-form-urlencoded",
    "stripe-signature": stripeHeader(SECRET, FORM, w.now()),
  });

export async function extras(w) {
  const site = await siteOf(w), base = "/v1/tenants/ours", type = "total.changed";
  const { url } = await site.ok("POST", `${base}/sources`, {
    name: "stripe",
    provider: "stripe",
    secrets: [SECRET],
  });
  await site.ok("PUT", `${base}/event-types/${type}`, {});
  await site.ok("PUT", "/v1/payload-versions", { versions: ["v1"] });
  const handler = await site.ok("POST", `${base}/webhooks`, { url: HANDLER_URL, source: "stripe" });
  const pinned = await site.ok("POST", `${base}/webhooks`, { url: PINNED_URL, events: [type] });
  const received = await sendForm(w, site, url);
  const { event } = await site.ok("POST", "/v1/events", {
    tenant: "ours",
    type,
    data: 2,
    versions: { v1: 1 },
    headers: { "X-Shop": "7" },
  });
  await w.settle();
  return { key: site.token, url, delivered: { [handler.id]: received.id, [pinned.id]: event.id } };
}
