/**
 * The service and the application's PostgreSQL are killed in turn while the application emits events. What committed
 * arrives, each event under one id and in the order of its owner's commits, and nothing else does.
 * `EVENTS=10000 KILLS=25` makes it a long one.
 */
import assert from "node:assert/strict";
import { PgServer, whyNoPostgres } from "../../../support/postgres.ts";
import { eventually, pause } from "../../../support/within.ts";
import { expecting, makeApi, makeEndpoint } from "../support/api.ts";
import { type Change, Emitter, TYPE } from "../support/emitter.ts";
import { type Env, FIRST_KEY, makePlace, startService } from "../support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import { type Receiver, startReceiver } from "../support/receiver.ts";
import { SECRETS } from "../support/remote_place.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { drain } from "../support/drain.ts";

const EVENTS = Number(Deno.env.get("EVENTS") ?? 1_000), KILLS = Number(Deno.env.get("KILLS") ?? 4);
const SERVER_AWAY_MS = 500;

/** Where the service has its own store: in a file, or in PostgreSQL. */
interface Storm {
  store: "a file" | "the application's server" | "another server";
  instances: number;
}
const STORMS: Storm[] = [
  { store: "a file", instances: 1 },
  { store: "the application's server", instances: 2 },
  ...Deno.env.has("KILLS") ? [{ store: "another server", instances: 1 } as const] : [],
];

for (const { store, instances } of STORMS) {
  const name = `outbox: ${KILLS} kills of service and server, the store in ${store}, instances: ${instances}`;
  Deno.test(whyNoPostgres === null ? name : `${name} (${whyNoPostgres})`, {
    ignore: whyNoPostgres !== null,
  }, async () => {
    await using receiver = startReceiver();
    const server = await sharedPostgres();
    await using other = store === "another server" ? await PgServer.start() : null;
    await using place = await makePlace({
      ...SECRETS,
      PM_ALLOWED_TARGETS: receiver.target,
      PM_OUTBOX: server.url(),
      PM_RETRY_SCALE: "0.002",
      ...store !== "a file" && { PM_STORE: (other ?? server).url() },
    });
    const envs: Env[] = Array.from({ length: instances }, () => ({ ...place.env, PM_PORT: `${freePort()}` }));
    const call = makeApi(envs[0]!.PM_PORT!, FIRST_KEY);
    await using application = await Emitter.start(server.url());
    const services = await Promise.all(envs.map((env) => startService(env)));
    await using _services = {
      [Symbol.asyncDispose]: async () => {
        for (const service of services) await service[Symbol.asyncDispose]();
      },
    };
    const type = { description: "An order was paid.", schema: true, example: {} };
    await expecting(201, call("PUT", `/v1/event-types/${TYPE}`, type));
    receiver.secrets.set("/all", (await makeEndpoint(call, null, receiver.url("/all"))).secret);

    for (let kill = 0; kill < KILLS; kill++) {
      application.allowed += EVENTS / (KILLS + 1);
      await pause(100 + Math.random() * 900);
      if (kill % 2 === 0) {
        const i = (kill / 2) % instances;
        await services[i]!.end("SIGKILL");
        services[i] = await startService(envs[i]!);
      } else {
        await server.stop("immediate");
        await pause(SERVER_AWAY_MS);
        await server.go();
      }
    }
    application.allowed = EVENTS;
    await eventually("the application has done its work", () => application.committed.size >= EVENTS);
    const changes = await application.end();
    await drain(() => missing(changes, receiver));
    check(changes, receiver);
    await eventually("the outbox is empty", async () => await application.waiting() === 0);
    for (const service of services) assert.equal((await service.end("SIGTERM")).code, 0, service.output);
  });
}

const tokenOf = (body: string): string => JSON.parse(body).data.token;

function missing(changes: Change[], receiver: Receiver): number {
  const came = new Set(receiver.accepted().map(({ body }) => tokenOf(body)));
  return changes.filter(({ token }) => !came.has(token)).length;
}

function check(changes: Change[], receiver: Receiver): void {
  const committed = new Map(changes.map((change) => [change.token, change]));
  const bodies = new Map<string, string>(), ids = new Map<string, string>();
  for (const { id, body, error } of receiver.accepted()) {
    assert.equal(error, null);
    const token = tokenOf(body), change = committed.get(token);
    assert.ok(change !== undefined, `${token} did not commit, and came: ${body}`);
    assert.equal(ids.get(token) ?? id, id, `${token} came under two ids`);
    ids.set(token, id);
    assert.equal(bodies.get(id) ?? body, body, "every attempt carries the same bytes");
    bodies.set(id, body);
    assert.ok(body.endsWith(`"data":${change.data}}`), `the data is as it was written: ${body}`);
    assert.equal(JSON.parse(body).sequence, Number(change.step), `${token} has its place among its owner's`);
  }
  assert.deepEqual(changes.filter(({ token }) => !ids.has(token)), [], "what committed came");
}
