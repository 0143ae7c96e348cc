/**
 * A snapshot's rows in the forms of store format 11: three signing secrets, a source's large batch of several types, an
 * output that a resend has replaced, and an attempt that lacked its form. Each of these events leaves out its head.
 */
import { type Site, siteOf } from "../../actors/accounts/deletion/support.ts";
import { returning } from "../../actors/delivery/transform/code.ts";
import type { World } from "../world.ts";
import type { Facts } from "./facts.ts";

export const ROTATED_URL = "https://rotated.example.com/in", BATCH_URL = "https://batch.example.com/in";
export const CORRECTED_URL = "https://corrected.example.com/in", PLAIN_URL = "https://plain.example.com/in";
export const OWNER = "order-11";
/** One commit holds it only compressed, so the snapshot stays small. */
export const BATCH: string = JSON.stringify([
  { id: 1, kind: "opened", text: "x".repeat(900_000) },
  { id: 2, kind: "closed" },
]);

const BASE = "/v1/tenants/eleven", TYPE = "order.packed", TOKEN = "the-batch-token";

export async function format11(w: World): Promise<NonNullable<Facts["format11"]>> {
  const site = await siteOf(w);
  const batch = await largeBatch(site), pinned = await lackingForm(site);
  await site.ok("PUT", `${BASE}/event-types/${TYPE}`, {});
  const create = (url: string): Promise<{ id: string; secret: string }> =>
    site.ok("POST", `${BASE}/webhooks`, { url, events: [TYPE] });
  const rotated = await create(ROTATED_URL), secrets = [rotated.secret];
  for (const overlap_hours of [168, 24]) {
    const { secret } = await site.ok("POST", `/v1/webhooks/${rotated.id}/rotate-secret`, { overlap_hours });
    secrets.unshift(secret);
  }
  const corrected = await create(CORRECTED_URL), plain = await create(PLAIN_URL);
  const codeOf = ({ id }: { id: string }): string => `/v1/webhooks/${id}/transformation`;
  for (const one of [corrected, plain]) {
    await site.ok("PUT", codeOf(one), { code: returning("{ body: [1] }") });
  }

  for (const url of [CORRECTED_URL, PLAIN_URL]) w.net.at(url, ({ body }) => body === "[1]" ? 400 : 204);
  const { event } = await site.ok("POST", "/v1/events", {
    tenant: "eleven",
    type: TYPE,
    owner: OWNER,
    data: {},
  });
  await w.settle();
  await site.ok("PUT", codeOf(corrected), { code: returning("{ body: [2] }") });
  await site.ok("DELETE", codeOf(plain));
  await w.settle();
  for (const { id } of [corrected, plain]) {
    await site.ok("POST", `/v1/webhooks/${id}/replay`, { event_ids: [event.id] });
  }
  await w.settle();
  return {
    key: site.token,
    event: event.id,
    envelope: w.net.to(ROTATED_URL)[0]!.body,
    secrets,
    endpoints: { rotated: rotated.id, pinned, corrected: corrected.id, plain: plain.id },
    batch,
  };
}

/** @returns the endpoint that gets no request. `format_10.ts` has listed its version. */
async function lackingForm(site: Site): Promise<string> {
  const type = "order.weighed";
  await site.ok("PUT", `${BASE}/event-types/${type}`, { schemas: { v1: { required: ["grams"] } } });
  const { id } = await site.ok("POST", `${BASE}/webhooks`, {
    url: "https://lacking.example.com/in",
    events: [type],
    payload_version: "v1",
  });
  await site.ok("POST", "/v1/events", { tenant: "eleven", type, data: {} });
  return id;
}

/** The handler subscribes only to the type of the second item. */
async function largeBatch(site: Site): Promise<{ event: string; handler: string }> {
  const { url } = await site.ok("POST", `${BASE}/sources`, {
    name: "desk",
    provider: "custom",
    custom: { header: "X-Token", value: "{secret}", type_field: "0.kind" },
    secrets: [TOKEN],
  });
  const handler = await site.ok("POST", `${BASE}/webhooks`, {
    url: BATCH_URL,
    source: "desk",
    events: ["desk.closed"],
  });
  const { id } = await site.ok("POST", url, BATCH, undefined, { "x-token": TOKEN });
  return { event: id, handler: handler.id };
}
