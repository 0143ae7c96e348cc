/** A service on a store behind a URL, with a tenant and an endpoint that receives all of its events. */
import assert from "node:assert/strict";
import { VISIBILITY_MS } from "../../../../lib/limits.ts";
import {
  type Answer,
  type Call,
  expecting,
  listAll,
  makeApi,
  makeEndpoint,
  makeTenant,
  TYPE,
} from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, type Process, startService } from "../../../e2e/process/support/process.ts";
import { type Receiver, startReceiver } from "../../../e2e/process/support/receiver.ts";
import { makeRemotePlace, type RemotePlace } from "../../../e2e/process/support/remote_place.ts";
import type { KvConnectOptions } from "../../../support/kv_connect/server.ts";
import { eventually, pause } from "../../../support/within.ts";

/** What a process left behind is free after a minute at the latest. Half of that again is for a busy machine. */
export const ARRIVES_MS = 1.5 * VISIBILITY_MS;

export interface Tenant {
  readonly id: string;
  readonly call: Call;
  readonly receiver: Receiver;
  /** Appends an event that carries `n`. */
  append(n: string, more?: { id?: string; key?: string; owner?: string }): Promise<Answer>;
}

export interface World extends AsyncDisposable, Tenant, Pick<RemotePlace, "store" | "env"> {
  readonly service: Process;
}

/** Who sends too many requests waits as long as the service says. */
const inTurn = (call: Call): Call => async (...request) => {
  for (;;) {
    const answer = await call(...request);
    if (answer.status !== 429) return answer;
    await pause(1_000 * Number(answer.headers.get("retry-after")));
  }
};

/** A tenant of the application at `port`, with an endpoint at the receiver. */
export async function makeReceivingTenant(
  port: string | number,
  key: string,
  receiver: Receiver,
): Promise<Tenant> {
  const call = inTurn(makeApi(port, key)), id = await makeTenant(call, "acme");
  receiver.secrets.set("/in", (await makeEndpoint(call, id, receiver.url("/in"))).secret);
  const append: Tenant["append"] = (n, { id: event_id, key, owner = `order-${n}` } = {}) => {
    const event = { type: TYPE, data: { n }, ...(event_id === undefined ? {} : { event_id }) };
    const headers: Record<string, string> = key === undefined ? {} : { "idempotency-key": key };
    return call("POST", `/v1/tenants/${id}/owners/${owner}/events`, event, headers);
  };
  return { id, call, receiver, append };
}

export async function startWorld(options: KvConnectOptions = {}): Promise<World> {
  await using stack = new AsyncDisposableStack();
  const receiver = stack.use(startReceiver());
  const place = stack.use(makeRemotePlace({ PM_ALLOWED_TARGETS: receiver.target }, options));
  const service = stack.use(await startService(place.env));
  const tenant = await makeReceivingTenant(place.env.PM_PORT!, FIRST_KEY, receiver);
  const all = stack.move();
  return {
    ...tenant,
    store: place.store,
    env: place.env,
    service,
    [Symbol.asyncDispose]: () => all.disposeAsync(),
  };
}

/**
 * Each of `events` (an id by the `n` it carries) exists once and arrived with its own content, and no other
 * event exists.
 */
export async function checkEvents(
  { id, call, receiver }: Tenant,
  events: Map<string, string>,
): Promise<void> {
  const stored: { id: string }[] = await listAll(call, `/v1/tenants/${id}/events?type=${TYPE}`);
  const there = new Set(stored.map(({ id }) => id)), wanted = new Set(events.values());
  assert.equal(wanted.size, events.size, "no two requests were answered with one event");
  assert.deepEqual(
    [[...there.difference(wanted)], [...wanted.difference(there)]],
    [[], []],
    "too many, too few",
  );
  const came = () => new Map(receiver.accepted("/in").map(({ id, body }) => [id, JSON.parse(body).data?.n]));
  await eventually("all arrive", () => [...events.values()].every((id) => came().has(id)), ARRIVES_MS);
  for (const [n, event] of events) assert.equal(came().get(event), n);
  assert.deepEqual(receiver.arrivals.filter(({ error }) => error !== null), [], "every signature verifies");
}

/** Runs `work` for 0 … count − 1 from several callers at once. */
export async function fromCallers(
  callers: number,
  count: number,
  work: (i: number) => Promise<void>,
): Promise<void> {
  let next = 0;
  const call = async () => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: callers }, call));
}

/** The event an append answered with. */
export async function eventOf(answer: Promise<Answer>): Promise<string> {
  return (await expecting(201, answer)).event.id;
}
