/**
 * Q1 with real processes, on each kind of store: two instances append to the same owners, the receiver refuses some requests, and one
 * instance is killed. `EVENTS=20000` sends so many.
 */
import assert from "node:assert/strict";
import { PgServer, whyNoPostgres } from "../../../support/postgres.ts";
import { eventually } from "../../../support/within.ts";
import { expecting, makeApi, makeTenant, TYPE } from "../support/api.ts";
import { type Env, FIRST_KEY, makePlace, startService } from "../support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import { startReceiver } from "../support/receiver.ts";
import { makeRemotePlace, SECRETS } from "../support/remote_place.ts";

const EVENTS = Number(Deno.env.get("EVENTS") ?? 400), OWNERS = EVENTS / 20, CALLERS = 8;
/** A claim whose commit has an unknown result lasts a minute. */
const PATIENCE_MS = 180_000;

const STORES: Record<string, (stack: AsyncDisposableStack) => Promise<Env>> = {
  "a file": async (stack) => stack.use(await makePlace()).env,
  "PostgreSQL": async (stack) => ({
    ...SECRETS,
    PM_LOG: "warn",
    PM_STORE: stack.use(await PgServer.start()).url(),
  }),
  "KV Connect, which loses answers": async (stack) => {
    const { env, store } = stack.use(makeRemotePlace());
    store.conditions.fault = { on: "write", when: "after", share: 0.01 };
    return env;
  },
};

for (const [store, make] of Object.entries(STORES)) {
  const missing = store === "PostgreSQL" ? whyNoPostgres : null;
  Deno.test(
    `Q1: two processes on ${store}: no event overtakes another, and none is lost${
      missing === null ? "" : ` (${missing})`
    }`,
    { ignore: missing !== null },
    async () => {
      await using stack = new AsyncDisposableStack();
      const taken = new Map<string, number>(), wrong: string[] = [];
      let requests = 0;
      const receiver = stack.use(startReceiver(({ body }) => {
        const { sequence, data: { n: owner } } = JSON.parse(body), last = taken.get(owner) ?? 0;
        if (sequence < last || sequence > last + 1) wrong.push(`${owner}: ${sequence} after ${last}`);
        if (++requests % 23 === 0) return 500;
        taken.set(owner, sequence);
        return 204;
      }));
      const env = { ...await make(stack), PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCALE: "0.002" };
      const ports = [freePort(), freePort()];
      const services = await Promise.all(
        ports.map(async (port) => stack.use(await startService({ ...env, PM_PORT: `${port}` }))),
      );
      const calls = ports.map((port) => makeApi(port, FIRST_KEY)),
        tenant = await makeTenant(calls[0]!, "acme");
      const endpoint = { url: receiver.url("/in"), events: [TYPE], ordering: "owner" };
      await expecting(201, calls[0]!("POST", `/v1/tenants/${tenant}/webhooks`, endpoint));

      let sent = 0;
      const sendUpTo = (count: number) =>
        Promise.all(Array.from({ length: CALLERS }, async () => {
          while (sent < count) {
            const i = sent++, owner = `o${(i >> 1) % OWNERS}`; // two of an owner at once, one through each
            await expecting(
              201,
              calls[i % calls.length]!("POST", "/v1/events", {
                tenant,
                owner,
                type: TYPE,
                data: { n: owner },
              }),
            );
          }
        }));
      await sendUpTo(EVENTS * 0.75);
      await services[1]!.end("SIGKILL");
      calls.pop();
      await sendUpTo(EVENTS);
      const arrived = () => new Set(receiver.accepted().map(({ id }) => id)).size;
      await eventually("everything arrives", () => arrived() === EVENTS, PATIENCE_MS);
      assert.deepEqual(wrong, []);
    },
  );
}
