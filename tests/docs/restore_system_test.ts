/** Follows docs/operate/restore.md with its own commands, on a file and on PostgreSQL. */
import assert from "node:assert/strict";
import { expecting, type Json, makeApi, makeEndpoint, TYPE } from "../e2e/process/support/api.ts";
import { type Env, FIRST_KEY, makePlace, startService } from "../e2e/process/support/process.ts";
import { startReceiver } from "../e2e/process/support/receiver.ts";
import { whyNoPostgres } from "../support/postgres.ts";
import { psql } from "../support/psql.ts";
import { sharedPostgres } from "../support/shared_postgres.ts";
import { BUILD_PATIENCE_MS, eventually } from "../support/within.ts";
import { codeWith } from "./guides/support.ts";
import { program, type Ran } from "./support/blocks.ts";
import { pathWithCommand } from "./support/installed.ts";

const GUIDE = "docs/operate/restore.md", BACKUPS = "docs/operate/backups.md";
/** More than the request itself erases. */
const OWNER_EVENTS = 520;

type Run = (code: string, env?: Env) => Promise<Ran>;
interface Store {
  env: Env;
  backUp: string;
  restore: string;
  /** An empty place for a store, as `PM_STORE`. */
  create(name: string, folder: string): Promise<string>;
  /** The option that names the later changes. */
  source: "--from" | "--audit";
}

const fileStore = async (): Promise<Store> => ({
  env: {},
  backUp: await codeWith(BACKUPS, "webhooks backup"),
  restore: await codeWith(GUIDE, "webhooks restore"),
  create: (name, folder) => Promise.resolve(`${folder}/${name}.db`),
  source: "--audit",
});

async function postgresStore(): Promise<Store> {
  const server = await sharedPostgres();
  return {
    env: { PM_STORE: server.url() },
    backUp: await codeWith("docs/operate/postgres-store.md", "pg_dump "),
    restore: await codeWith(GUIDE, "pg_restore "),
    create: async (name) => (await psql(server.url(), `create database ${name}`), server.url(name)),
    source: "--from",
  };
}

async function follow(store: Store): Promise<void> {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, ...store.env });
  const { folder } = place, url = `http://127.0.0.1:${place.env.PM_PORT}`;
  const env: Env = { ...place.env, PATH: await pathWithCommand(folder), BACKUPS: `${folder}/backups` };
  await Deno.mkdir(env.BACKUPS!);
  const run: Run = async (code, more) => {
    const ran = (await program("sh", ["-euc", code], {
      env: { ...env, PYLOTA_URL: url, PYLOTA_KEY: FIRST_KEY, ...more },
      patienceMs: BUILD_PATIENCE_MS,
    }))!;
    assert.equal(ran.code, 0, `${code}\n${ran.text}`);
    return ran;
  };
  const api = makeApi(env.PM_PORT!, FIRST_KEY);
  const ok = async (method: string, path: string, body?: unknown): Promise<Json> => {
    const answer = await api(method, `/v1${path}`, body);
    assert.ok(answer.status < 300, `${path}: ${answer.text}`);
    return answer.body;
  };
  /** @returns the events' ids */
  const send = async (tenant: string, n: string, count = 1, more = {}): Promise<string[]> => {
    const events = Array.from(
      { length: count },
      (_, i) => ({ tenant, type: TYPE, data: { n }, event_id: `${n}-${i}`, ...more }),
    );
    return (await ok("POST", "/events/batch", { events })).data.map(({ event }: Json) => event.id);
  };
  const keyStatus = async ({ secret }: Json): Promise<number> =>
    (await makeApi(env.PM_PORT!, secret)("GET", "/v1/events")).status;
  const makeKey = (): Promise<Json> =>
    ok("POST", "/keys", { name: "app", level: "platform", permissions: ["events:read"] });
  const exportLog = await codeWith(BACKUPS, "audit list");

  // Paused endpoints give the backup deliveries that wait.
  await using first = await startService(env);
  await ok("PUT", `/event-types/${TYPE}`, { schema: { type: "object" }, example: {} });
  const endpoints: Record<string, Json> = {};
  for (const name of ["deleted", "gone", "all", "some", "erased", "kept", "platform"]) {
    if (name !== "platform") await ok("PUT", `/tenants/${name}`, { name });
    const { id, secret } = endpoints[name] = await makeEndpoint(
      api,
      name === "platform" ? null : name,
      receiver.url(`/${name}`),
    );
    receiver.secrets.set(`/${name}`, secret);
    await ok("PATCH", `/webhooks/${id}`, { paused: true, events: [TYPE] });
  }
  const at = (name: string): string => `/webhooks/${endpoints[name].id}`;
  const keys = { revoked: await makeKey(), kept: await makeKey() };
  const source = await ok("POST", "/tenants/all/sources", {
    name: "git",
    provider: "github",
  });
  await send("deleted", "deleted");
  await send("gone", "gone");
  await send("all", "cancelled");
  await send("some", "by-own-id", 40);
  await send("some", "kept");
  const [erased] = await send("erased", "erased");
  await send("erased", "erased-owner", OWNER_EVENTS, { owner: "ana@example.com" });
  await send("erased", "kept", 1, { owner: "ben" });
  await send("kept", "kept");
  await ok("POST", `${at("kept")}/cancellations`, { event_ids: ["unknown"] });
  await eventually("all are queued", async () => {
    return (await ok("POST", `${at("kept")}/cancellations`, { dry_run: true })).count === 1;
  });
  await first.end("SIGTERM");

  {
    // Nothing is sent in this mode, so the backup also gets events that are not fanned out yet.
    await using second = await startService({ ...env, PM_DELIVERIES: "off" });
    for (const name of Object.keys(endpoints)) await ok("PATCH", at(name), { paused: false });
    await send("all", "cancelled-in-flight");
    await send("gone", "gone-in-flight");
    await run(store.backUp);
    await run(exportLog);

    await ok("DELETE", `/keys/${keys.revoked.id}`);
    await ok("DELETE", `/keys/${(await makeKey()).id}`);
    await ok("DELETE", at("deleted"));
    await ok("DELETE", `/sources/${source.id}`);
    await ok("DELETE", "/tenants/gone");
    await ok("POST", `${at("all")}/cancellations`, {});
    const event_ids = Array.from({ length: 40 }, (_, i) => `by-own-id-${i}`);
    await ok("POST", `${at("some")}/cancellations`, { event_ids });
    await ok("POST", `${at("kept")}/cancellations`, { event_ids: ["unknown"] });
    await ok("DELETE", `/events/${erased}/payload`);
    await ok("POST", "/tenants/erased/payload-erasures", { owner_id: "ana@example.com" });
    await run(exportLog);
    assert.doesNotMatch(await Deno.readTextFile(`${env.BACKUPS}/audit.jsonl`), /ana@|by-own-id/);
    await second.end("SIGTERM");
  }

  const staging = { PM_STORE: await store.create("staging", folder), PM_ENV_NAME: "staging" };
  await run(store.restore, staging);
  const [stagingKey] = /^pmk_\w+$/m.exec((await run(await codeWith(GUIDE, "--staging"), staging)).stdout)!;
  {
    await using _ = await startService({ ...env, ...staging });
    const call = makeApi(env.PM_PORT!, stagingKey);
    await eventually("nothing waits", async () => {
      const { delivering, backlog } = await expecting(200, call("GET", "/v1/status"));
      return delivering && backlog.pending === 0;
    });
    assert.doesNotMatch((await call("GET", `/v1/events/${erased}`)).text, /"n":/);
    await expecting(401, api("GET", "/v1/status"));
    assert.equal(receiver.arrivals.length, 0);
  }

  const OLD_STORE = env.PM_STORE!;
  env.PM_STORE = await store.create("restored", folder);
  await run(store.restore);
  const { stdout } = await run(await codeWith(GUIDE, `promote ${store.source}`), { OLD_STORE });
  assert.match(stdout, /^It has the data up to 20.* ago\.$[^]*^It will send up to \d+ deliveries/m);
  assert.deepEqual(Array.from(stdout.matchAll(/^ {2}\S+ {2}(\S+)/gm), ([, action]) => action), [
    "key.revoked",
    "webhook.deleted",
    "source.deleted",
    "tenant.deleted",
    "webhook.deliveries_cancelled",
    "webhook.deliveries_cancelled",
    "event.payload_erased",
    "owner.payloads_erased",
    "key.created",
  ]);

  await using _ = await startService(env);
  assert.deepEqual(await Promise.all(Object.values(keys).map(keyStatus)), [401, 200]);
  const [later] = await send("erased", "later", 1, { owner: "ana@example.com" });
  await send("all", "later");
  for (const name of ["all", "some", "erased", "kept", "platform"]) {
    await eventually(`nothing waits for ${name}`, async () => {
      const { count, under_way } = await ok("POST", `${at(name)}/cancellations`, { dry_run: true });
      return count + under_way === 0;
    });
  }
  const got = (isWanted: (path: string) => boolean): string[] =>
    receiver.arrivals.filter(({ path }) => isWanted(path))
      .map(({ path, body }) => `${path} ${JSON.parse(body).data.n}`);
  await eventually("the kept ones arrive", () => got((path) => path !== "/platform").length >= 5);
  assert.deepEqual(got((path) => path !== "/platform").sort(), [
    "/all later",
    "/erased kept",
    "/erased later",
    "/kept kept",
    "/some kept",
  ]);
  const atPlatform = got((path) => path === "/platform");
  assert.ok(atPlatform.includes("/platform kept"));
  assert.deepEqual(atPlatform.filter((one) => /gone|erased/.test(one)), []);
  assert.deepEqual(receiver.arrivals.filter(({ error }) => error !== null), []);
  assert.match((await api("GET", `/v1/events/${later}`)).text, /"later"/);
  await expecting(404, api("GET", "/v1/tenants/gone"));
}

Deno.test(
  `docs: what was revoked, deleted, cancelled or erased stays so after a restore${
    whyNoPostgres === null ? "" : ` (${whyNoPostgres})`
  }`,
  { ignore: whyNoPostgres !== null },
  async () => {
    const results = await Promise.allSettled([fileStore().then(follow), postgresStore().then(follow)]);
    for (const result of results) if (result.status === "rejected") throw result.reason;
  },
);
