/**
 * `deno task bench svix [--rounds N] [--requests N] [--callers N]`: the rate of Svix's `message.create` against that of
 * `POST /v1/events`, over HTTP to one real process on a file. Exits 1 when a limit is broken.
 *
 * Every way of sending runs in each round, in an order that is reversed from round to round, so a drift of the machine
 * or of the store's size hits all alike. No endpoint listens: deliveries would cost both sides the same, and move the
 * ratios towards 1.
 */
import { parseArgs } from "node:util";
import { expecting, makeApi } from "../tests/e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../tests/e2e/process/support/process.ts";
import { Producer } from "./http/producer.ts";
import { cpuTimeOf } from "./http/usage.ts";
import { atLeast } from "./limits.ts";
import { type Found, judge, type Measure, of, quotient, relative, type Round } from "./measures.ts";
import { EVENT_TYPE, inParallel, invoice } from "./payload.ts";
import { report, say } from "./report.ts";
import { countOf, TEXT } from "./flags.ts";

const APP = "customer_42";

interface Way {
  path: string;
  status: number;
  body(data: object, id: string): object;
  /** What a random idempotency key begins with. Absent: it sends none. */
  keyPrefix?: string;
}

const EVENTS: Way = {
  path: "/v1/events",
  status: 201,
  body: (data) => ({ tenant: APP, type: EVENT_TYPE, data }),
};
/** As the SDKs send it since 1.99. Earlier ones get the payload back. */
const MESSAGES: Way = {
  path: `/api/v1/app/${APP}/msg?with_content=false`,
  status: 202,
  body: (payload) => ({ eventType: EVENT_TYPE, payload }),
};
const WAYS: Record<string, Way> = {
  events: EVENTS,
  messages: MESSAGES,
  messages_auto: { ...MESSAGES, keyPrefix: "auto_" },
  messages_content: { ...MESSAGES, path: `/api/v1/app/${APP}/msg` },
  messages_key: { ...MESSAGES, keyPrefix: "own_" },
  events_key: { ...EVENTS, keyPrefix: "own_" },
  messages_id: { ...MESSAGES, body: (data, eventId) => ({ ...MESSAGES.body(data, eventId), eventId }) },
  events_id: { ...EVENTS, body: (data, event_id) => ({ ...EVENTS.body(data, event_id), event_id }) },
};

const against = (name: string, way: string, other: string, least: number = 0.8): Measure =>
  relative(name, "/s", of(way, "perSecond"), of(other, "perSecond"), atLeast(least));

const MEASURES: Measure[] = [
  { name: "POST /v1/events", unit: "/s", value: of("events", "perSecond") },
  against("message.create / events", "messages", "events"),
  against("with the SDK's key / events without a key", "messages_auto", "events", 0.6),
  against("with the payload in the response / events", "messages_content", "events"),
  against("both with an idempotency key", "messages_key", "events_key"),
  against("both with an event id", "messages_id", "events_id"),
  ...Object.keys(WAYS).map((way): Measure => ({
    name: `CPU time of the service: ${way}`,
    unit: "µs",
    value: of(way, "cpuUs"),
    ratio: quotient(of(way, "cpuUs"), of("events", "cpuUs")),
  })),
];

async function flood(
  producer: Producer,
  pid: number,
  way: Way,
  requests: number,
  callers: number,
): Promise<Found> {
  const began = performance.now(), cpuBefore = cpuTimeOf(pid).allUs;
  await inParallel(requests, callers, (i) => {
    const id = crypto.randomUUID(), body = JSON.stringify(way.body(invoice(i), id));
    const idempotencyKey = way.keyPrefix && way.keyPrefix + id;
    return producer.post({ path: way.path, key: FIRST_KEY, body, idempotencyKey, status: way.status });
  });
  return {
    perSecond: 1_000 * requests / (performance.now() - began),
    cpuUs: (cpuTimeOf(pid).allUs - cpuBefore) / requests,
  };
}

async function measure(rounds: number, requests: number, callers: number): Promise<Round[]> {
  await using place = await makePlace();
  const limits = { PM_EVENTS_PER_SECOND: "0", PM_EVENT_BYTES_PER_SECOND: "0" };
  await using service = await startService({ ...place.env, ...limits, PM_SVIX_API: "on", PM_LOG: "warn" });
  const port = place.env.PM_PORT!;
  using producer = new Producer(Number(port));
  await expecting(201, makeApi(port, FIRST_KEY)("POST", "/api/v1/app", { name: APP, uid: APP }));
  const found: Round[] = [], ways = Object.entries(WAYS);
  // Round 0 is the warm-up.
  for (let index = 0; index <= rounds; index++, ways.reverse()) {
    const round: Round = {};
    for (const [name, way] of ways) {
      round[name] = await flood(producer, service.child.pid, way, requests, callers);
      if (index > 0) say({ round: index, phase: name, ...round[name] });
    }
    if (index > 0) found.push(round);
  }
  return found;
}

const flags = parseArgs({ options: { rounds: TEXT, requests: TEXT, callers: TEXT } }).values;
const rounds = await measure(
  countOf("rounds", flags.rounds, 8),
  countOf("requests", flags.requests, 3_000),
  countOf("callers", flags.callers, 32),
);
Deno.exit(report(judge(MEASURES, rounds)).length > 0 ? 1 : 0);
