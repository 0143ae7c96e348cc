/**
 * One running service for all tests of an isolate, and a receiver that verifies what it sends. The tests share
 * them, so each creates its own tenant.
 */
import assert from "node:assert/strict";
import { type Call, expecting, type Json, makeApi } from "../process/support/api.ts";
import { type Env, FIRST_KEY, makePlace, startService } from "../process/support/process.ts";
import { type Arrival, type Receiver, startReceiver } from "../process/support/receiver.ts";
import { eventually } from "../../support/within.ts";

export interface Running {
  port: string;
  /** With a platform-level key. */
  call: Call;
  receiver: Receiver;
}

/** A path that ends in a number, `/acme/410`, is answered with this status. */
const answerOf = ({ path }: Arrival) => Number(/\/(\d{3})$/.exec(path)?.[1] ?? 204);

const SETTINGS = {
  /** Retries follow at once. */
  PM_RETRY_SCALE: "0.00001",
  /** Whoever waits for something asks often. */
  PM_REQUESTS_PER_MINUTE: "0",
  PM_TENANT_REQUESTS_PER_MINUTE: "0",
};

let start: (env: Env) => Promise<AsyncDisposable> = startService;

/** For a runtime that is no process of ours. Call it before the test files are imported. */
export function startWith(other: typeof start): void {
  start = other;
}

let shared: Running | undefined;
const otherTargets: string[] = [];

/**
 * Starts a service before the isolate's tests and ends it after them.
 * @param alsoAllowed `host:port` of targets beside the receiver
 */
export function running({ alsoAllowed = [] }: { alsoAllowed?: string[] } = {}): Running {
  otherTargets.push(...alsoAllowed);
  return shared ??= registerHooks();
}

function registerHooks(): Running {
  const used = new AsyncDisposableStack(), at = {} as Running;
  Deno.test.beforeAll(async () => {
    at.receiver = used.use(startReceiver(answerOf));
    const allowed = [at.receiver.target, ...otherTargets].join();
    const { env } = used.use(await makePlace({ ...SETTINGS, PM_ALLOWED_TARGETS: allowed }));
    at.port = env.PM_PORT!;
    at.call = makeApi(at.port, FIRST_KEY);
    used.use(await start(env));
  });
  Deno.test.afterAll(() => used.disposeAsync());
  return at;
}

/** An endpoint whose requests the receiver verifies. @param tenant null: of the calling key's own scope */
export async function listen(
  { receiver }: Running,
  call: Call,
  tenant: string | null,
  path: string,
  more: Json = {},
): Promise<Json> {
  const made = await expecting(
    201,
    call("POST", tenant === null ? "/v1/webhooks" : `/v1/tenants/${tenant}/webhooks`, {
      url: receiver.url(path),
      events: ["*"],
      ...more,
    }),
  );
  receiver.secrets.set(path, made.secret);
  return made;
}

/** What came to a path, in the order of the events, once `count` of them are there. Each verified. */
export async function received({ receiver }: Running, path: string, count: number): Promise<Json[]> {
  const all = () => receiver.arrivals.filter((arrival) => arrival.path === path);
  await eventually(`${count} events arrive at ${path}`, () => all().length >= count);
  assert.deepEqual(all().map(({ error }) => error), all().map(() => null), "every signature verifies");
  assert.equal(all().length, count);
  const events = all().map(({ body }) => JSON.parse(body));
  return events.sort((a, b) => a.sequence - b.sequence || (a.id < b.id ? -1 : 1));
}

/** What a POST answers when it succeeds. */
export async function made(call: Call, path: string, body?: unknown): Promise<Json> {
  const answer = await call("POST", path, body);
  assert.ok(answer.status < 300, `POST ${path}: ${answer.text}`);
  return answer.body;
}
