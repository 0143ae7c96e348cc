/** The loads of `bench sources`. Each sends the same data of about 1.4 KB, and ends when all of it is delivered. */
import { type Call, expecting } from "../../tests/e2e/process/support/api.ts";
import { createSource, stripeSignature } from "../../tests/e2e/sources/support.ts";
import type { Post, Producer } from "../http/producer.ts";
import { createTenants } from "../http/tenants.ts";
import { EVENT_TYPE as type, inParallel } from "../payload.ts";
import { arrived, forget } from "../receipts.ts";
import type { Found } from "../measures.ts";
import { order } from "../standard/order.ts";

const CALLERS = 64;

type Phase = (ms: number) => Promise<Found>;
type Way = (id: string) => Post;

const newId = (): string => `stripe_${crypto.randomUUID()}`;
const dataOf = (id: string): string =>
  JSON.stringify({ id, object: "event", type, data: { object: order(0, 7) } });

/** The source and the API each get a tenant with one endpoint. No schema checks the data. @param origin the receiver's */
export async function createPhases(
  call: Call,
  producer: Producer,
  origin: string,
): Promise<Record<string, Phase>> {
  await expecting(201, call("PUT", `/v1/event-types/${type}`, { description: "An invoice was paid." }));
  const [key] = await createTenants(call, "api", [`${origin}/hook/api`]);
  const { path } = await createSource(call, "inbound", `${origin}/hook/source`);
  const source: Way = (id) => {
    const body = dataOf(id);
    return { path, key: ["stripe-signature", stripeSignature(body)], body, status: 200 };
  };
  const api = (hasId: boolean): Way => (id) => {
    const body = `{"type":"${type}",${hasId ? `"event_id":"${id}",` : ""}"data":${dataOf(id)}}`;
    return { path: "/v1/events", key: key!, body, status: 201 };
  };
  const load = (way: Way): Phase => async (ms) => {
    await forget(origin);
    let sent = 0;
    const began = performance.now(), rate = (): number => 1_000 * sent / (performance.now() - began);
    await inParallel(CALLERS, CALLERS, async () => {
      for (; performance.now() < began + ms; sent++) await producer.post(way(newId()));
    });
    const accepted = rate();
    await arrived(origin, sent);
    return { accepted, delivered: rate() };
  };
  return { events: load(api(false)), events_id: load(api(true)), source: load(source) };
}
