/** Follows the guides to the PostgreSQL outbox, its relay and the PostgreSQL store. */
import assert from "node:assert/strict";
import { expecting, makeApi } from "../e2e/process/support/api.ts";
import {
  type Env,
  makePlace,
  platformKey,
  type Process,
  startService,
  statusOf,
} from "../e2e/process/support/process.ts";
import { startReceiver } from "../e2e/process/support/receiver.ts";
import { whyNoPostgres } from "../support/postgres.ts";
import { eventually } from "../support/within.ts";
import { blocksOf, program, ROOT } from "./support/blocks.ts";
import { pathWithCommand } from "./support/installed.ts";
import { end, shell } from "./support/terminal.ts";
import { sharedPostgres } from "../support/shared_postgres.ts";

const PAGES = [
  "docs/guides/postgres.md",
  "docs/reference/outbox.md",
  "docs/operate/postgres-relay.md",
  "docs/operate/postgres-store.md",
];
const PAID = '{"amount": 42.50}';
const FOLDER = await Deno.makeTempDir({ prefix: "pm-test-" }), PATH = await pathWithCommand(FOLDER);
Deno.test.afterAll(() => Deno.remove(FOLDER, { recursive: true }));

const follow = (name: string, fn: () => Promise<void>) =>
  Deno.test(
    `docs: ${name}${whyNoPostgres === null ? "" : ` (${whyNoPostgres})`}`,
    { ignore: whyNoPostgres !== null },
    fn,
  );

/** The block with these words. Its addresses become those of the test. */
async function block(words: string, addresses: Env): Promise<string> {
  const found = (await Promise.all(PAGES.map(blocksOf))).flat()
    .filter(({ code }) => code.includes(words) && !code.includes("$STAGING"));
  assert.equal(found.length, 1, words);
  return Object.entries(addresses).reduce((code, [from, to]) => code.replaceAll(from, to), found[0]!.code);
}

const idIn = (text: string): string => /[0-9a-f]{8}-[0-9a-f-]{27}/.exec(text)![0];

/** Runs shell lines in the project, or SQL in a database. */
async function run(code: string, { env = {}, sql }: { env?: Env; sql?: string }): Promise<string> {
  const [name, ...args] = sql === undefined ? ["sh", "-eu"] : ["psql", "-Xv", "ON_ERROR_STOP=1", sql];
  const ran = await program(name!, args, { env: { PATH, ...env }, stdin: code });
  assert.equal(ran!.code, 0, `${code}\n${ran!.text}`);
  return ran!.stdout;
}

/** Runs lines of which the last goes on until it is ended. */
const start = (code: string, env: Env): Process =>
  shell('sh -euc "$LINES"', ROOT, { ...env, PATH, LINES: code });

async function ready(service: Process, env: Env): Promise<void> {
  await eventually("the service is ready", async () => {
    assert.ok(!service.ended, service.output);
    return await statusOf(`http://127.0.0.1:${env.PM_PORT}/ready`) === 200;
  });
}

async function addEndpoint(env: Env, key: string, url: string): Promise<void> {
  const call = makeApi(env.PM_PORT!, key);
  await expecting(201, call("PUT", "/v1/tenants/customer_42", { name: "Customer 42" }));
  await expecting(
    201,
    call("PUT", "/v1/event-types/order.paid", { schema: { type: "object" }, example: {} }),
  );
  await expecting(201, call("POST", "/v1/tenants/customer_42/webhooks", { url, events: ["*"] }));
}

Deno.test("docs: the example of an event in a transaction is the same in the README", async () => {
  const example = await block("begin;", {});
  const shown = (await blocksOf("README.md")).filter(({ language }) => language === "sql");
  assert.deepEqual(shown.map(({ code }) => code), [example]);
});

follow("an event of a transaction arrives, through the service and through a relay", async () => {
  const server = await sharedPostgres();
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_LOG: "info" });
  const { env } = place, key = await platformKey(env), shop = server.url("shop", "shop");
  const addresses = {
    "postgres://admin:secret@db.example.com/shop": server.url("shop", "owner"),
    "postgres://relay:secret@db.example.com/shop": server.url("shop", "relay"),
    "https://hooks.example.com": `http://127.0.0.1:${env.PM_PORT}`,
    "pmk_live_…": key,
  };
  const emit = await block("begin;", addresses);
  const arrived = (count: number) =>
    eventually(
      `${count} events arrive`,
      () => receiver.arrivals.length >= count && receiver.arrivals.at(-1)!,
    );

  await run("create role owner login; create role shop login;", { sql: server.url() });
  await run(await block("create role relay", {}), { sql: server.url() });
  await run("create database shop owner owner;", { sql: server.url() });
  const orders =
    "create table orders (id int, state text, customer text); grant select, update on orders to shop;";
  await run(orders, { sql: server.url("shop", "owner") });
  await run(await block("outbox install", addresses), {});
  const revoke = "revoke usage on schema pylota from shop; revoke all on function " +
    "pylota.emit(text, text, text, json, text) from shop, public;";
  await run(revoke + await block("grant execute", {}), { sql: server.url("shop", "owner") });

  const service = start(await block("PM_OUTBOX=", addresses), env);
  try {
    await ready(service, env);
    await addEndpoint(env, key, receiver.url("/in"));
    await run(emit, { sql: shop });
    assert.ok((await arrived(1)).body.endsWith(`"data":${PAID}}`));
    await service.says(/"outbox_connected"/);
    await run(emit.replace("order.paid", "order.lost"), { sql: shop });
    const status = await block("outbox status", addresses), SHOP = server.url("shop", "owner");
    const said = await eventually("it is refused", async () => {
      const text = await run(status, { env: { SHOP } });
      return text.includes("1 refused") && text;
    });
    assert.match(said, /order\.lost/);
    const correct = await block("set type", { "5f0c1a52-7c1f-4b0e-9d2e-0c6f4f6f9b11": idIn(said) });
    await run(correct, { sql: SHOP });
    await arrived(2);
  } finally {
    await end(service, "SIGTERM");
  }

  await using _service = await startService(env);
  const relay = start(await block("relay --postgres", addresses), {});
  try {
    await run(emit.replace("order-1001", "order-1002"), { sql: shop });
    await arrived(3);

    const rows = "insert into orders values (6, null, 'customer_42'), (7, null, 'customer_42');";
    await run(rows + await block("create trigger", {}), { sql: server.url("shop", "owner") });
    const pay = (id: number): string => `update orders set state = 'paid' where id = ${id};`;
    // A role of end users fires the trigger, and can emit in no other way.
    await run("create role authenticated login;", { sql: server.url() });
    await run("grant select, update on orders to authenticated;", { sql: server.url("shop", "owner") });
    const user = server.url("shop", "authenticated");
    await run(`begin; ${pay(6)} rollback; ${pay(7)} ${pay(7)} ${pay(6)}`, { sql: user });
    await assert.rejects(run(emit, { sql: user }), /permission denied/);
    const own =
      "create temp table own (id int); create trigger own after insert on own execute function emit_paid();";
    await assert.rejects(run(own, { sql: user }), /permission denied for function/);
    await arrived(5);
    const { data } = await expecting(
      200,
      makeApi(env.PM_PORT!, key)("GET", "/v1/tenants/customer_42/events?type=order.paid"),
    );
    assert.equal(data.length, 5, "neither a rollback nor a repeated update emits");
    assert.deepEqual(receiver.arrivals.slice(3).map(({ body }) => JSON.parse(body).data.id).sort(), [6, 7]);
  } finally {
    await end(relay, "SIGTERM");
  }
  await run(await block("drop schema", {}), { sql: server.url("shop", "owner") });
});

follow("a service moves to PostgreSQL", async () => {
  const server = await sharedPostgres();
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  const { PM_STORE: file, ...env } = place.env;
  const store = server.url("webhooks", "webhooks");
  const addresses = { "postgres://webhooks:secret@db.example.com/webhooks": store };
  const works = async (service: Process, key: string, count: number) => {
    try {
      await ready(service, env);
      if (count === 1) await addEndpoint(env, key, receiver.url("/in"));
      const event = { tenant: "customer_42", type: "order.paid", data: {} };
      await expecting(201, makeApi(env.PM_PORT!, key)("POST", "/v1/events", event));
      await eventually("it arrives", () => receiver.arrivals.length >= count);
    } finally {
      await end(service, "SIGTERM");
    }
  };

  await run("create role hosted_admin login createrole createdb;", { sql: server.url() });
  await run(await block("create role webhooks", {}), { sql: server.url("postgres", "hosted_admin") });
  const [settings, create, begin] = (await block("PM_STORE=", addresses)).trim().split("\n");
  await run(`${settings}\n${create}`, { env });

  const old = { ...env, PM_STORE: file! }, key = await platformKey(old);
  await works(start(begin!, old), key, 1);
  // The first key is there already, so this store is in use.
  await run("drop schema pylota_store cascade;", { sql: store });
  await run('pylota-webhooks store copy --from "$OLD" --to "$NEW"', {
    env: { ...env, OLD: file!, NEW: store },
  });
  await works(start(`${settings}\n${begin}`, env), key, 2);
  assert.match(await run(await block("n_dead_tup", {}), { sql: store }), /[kM]B/);
});
