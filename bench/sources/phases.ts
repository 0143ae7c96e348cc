/** The loads of `bench sources`. Each sends the same data of about 1.4 KB, and ends when all of it is delivered. */
import { type Call, expecting } from "../../tests/e2e/process/support/api.ts";
import { createSource, stripeSignature } from "../../tests/e2e/sources/support.ts";
import { within } from "../../tests/support/within.ts";
import type { Post, Producer } from "../http/producer.ts";
import { createTenants } from "../http/tenants.ts";
import { atRate, EVENT_TYPE as type, inParallel, spread } from "../payload.ts";
import { forget } from "../roles/receipts.ts";
import type { Found } from "../roles/role.ts";
import { order } from "../standard/order.ts";
import { besideWrongSignatures } from "./wrong_signatures.ts";

const CALLERS = 64, STEADY_PER_SECOND = 100;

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
  const load = (way: Way, perSecond?: number): Phase => async (ms) => {
    await forget(origin);
    const took: number[] = [], began = performance.now();
    const rate = (): number => 1_000 * took.length / (performance.now() - began);
    const send = async (): Promise<void> => {
      const sent = performance.now();
      await producer.post(way(newId()));
      took.push(performance.now() - sent);
    };
    if (perSecond) await atRate(Math.ceil(perSecond * ms / 1_000), perSecond, send);
    else {
      await inParallel(CALLERS, CALLERS, async () => {
        while (performance.now() < began + ms) await send();
      });
    }
    const accepted = rate();
    await within("every event is delivered", fetch(`${origin}/arrived?unique=${took.length}`));
    return { accepted, delivered: rate(), ...spread(took) };
  };
  const flooded = (phase: Phase): Phase => (ms) =>
    besideWrongSignatures({ port: producer.port, path, body: dataOf(newId()) }, () => phase(ms));
  return {
    events: load(api(false)),
    events_id: load(api(true)),
    source: load(source),
    source_flooded: flooded(load(source)),
    steady: load(api(true), STEADY_PER_SECOND),
    steady_flooded: flooded(load(api(true), STEADY_PER_SECOND)),
  };
}
