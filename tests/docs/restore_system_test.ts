/** Follows docs/operate/restore.md with its own commands and script, on a file and on PostgreSQL. */
import assert from "node:assert/strict";
import { expecting, type Json, makeApi, makeEndpoint, TYPE } from "../e2e/process/support/api.ts";
import { type Env, FIRST_KEY, makePlace, startService, statusOf } from "../e2e/process/support/process.ts";
import { startReceiver } from "../e2e/process/support/receiver.ts";
import { whyNoPostgres } from "../support/postgres.ts";
import { psql } from "../support/psql.ts";
import { sharedPostgres } from "../support/shared_postgres.ts";
import { BUILD_PATIENCE_MS, eventually } from "../support/within.ts";
import { codeWith } from "./guides/support.ts";
import { program, type Ran, ROOT } from "./support/blocks.ts";
import { pathWithCommand } from "./support/installed.ts";
import { end, shell } from "./support/terminal.ts";

const GUIDE = "docs/operate/restore.md";
/** More than the request itself erases. */
const OWNER_EVENTS = 520;

type Run = (code: string, env?: Env) => Promise<Ran>;
interface Store {
  env: Env;
  backUp(run: Run): Promise<unknown>;
  /** @returns the new `PM_STORE` */
  restore(run: Run, folder: string): Promise<string>;
}

async function fileStore(): Promise<Store> {
  const [backUp, restore] = (await codeWith("docs/operate/backups.md", "webhooks restore")).split("\n");
  return {
    env: {},
    backUp: (run) => run(backUp!),
    async restore(run, folder) {
      const { stdout, text } = await run(restore!);
      assert.match(text, /warning: a restore undoes .* --no-deliveries/);
      assert.doesNotMatch(stdout, /undoes/);
      return `${folder}/backups/restored.db`;
    },
  };
}

async function postgresStore(): Promise<Store> {
  const server = await sharedPostgres(), RESTORED = server.url("restored");
  const line = async (word: string): Promise<string> =>
    `cd "$BACKUPS"; ${await codeWith("docs/operate/postgres-store.md", word)}`;
  await psql(server.url(), "create database restored");
  return {
    env: { PM_STORE: server.url() },
    backUp: async (run) => run(await line("pg_dump ")),
    restore: async (run) => (await run(await line("pg_restore "), { RESTORED }), RESTORED),
  };
}

async function follow(store: Store): Promise<void> {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, ...store.env });
  const { folder } = place, url = `http://127.0.0.1:${place.env.PM_PORT}`;
  const env: Env = { ...place.env, PATH: await pathWithCommand(folder), BACKUPS: `${folder}/backups` };
  await Deno.mkdir(env.BACKUPS!);
  const located = (code: string): string => code.replace(/\w+\.(jsonl|mjs|txt)/g, `${folder}/$&`);
  const attempt: Run = async (code, more) =>
    (await program("sh", ["-euc", located(code)], {
      env: { ...env, PYLOTA_URL: url, PYLOTA_KEY: FIRST_KEY, ...more },
      patienceMs: BUILD_PATIENCE_MS,
    }))!;
  const run: Run = async (code, more) => {
    const ran = await attempt(code, more);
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
  const startWithoutDeliveries = async (): Promise<AsyncDisposable> => {
    const service = shell(await codeWith(GUIDE, "serve --no-deliveries"), ROOT, env);
    const stop = async (): Promise<void> => void await end(service, "SIGTERM");
    await eventually("it is ready", async () => await statusOf(`${url}/ready`) === 200)
      .catch((error) => stop().then(() => Promise.reject(error)));
    return { [Symbol.asyncDispose]: stop };
  };
  const keyStatus = async ({ secret }: Json): Promise<number> =>
    (await makeApi(env.PM_PORT!, secret)("GET", "/v1/events")).status;
  const makeKey = (): Promise<Json> =>
    ok("POST", "/keys", { name: "app", level: "platform", permissions: ["events:read"] });
  const exportLog = await codeWith(GUIDE, "audit list");
  await Deno.writeTextFile(`${folder}/repeat.mjs`, await codeWith(GUIDE, "function repeat"));

  // Paused endpoints give the backup deliveries that wait.
  await using first = await startService(env);
  await ok("PUT", `/event-types/${TYPE}`, { schema: { type: "object" }, example: {} });
  const endpoints: Record<string, Json> = {};
  for (const name of ["deleted", "gone", "all", "some", "erased", "rotated", "platform"]) {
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
  const keys = { revoked: await makeKey(), rotated: await makeKey(), kept: await makeKey() };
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
  await send("rotated", "kept");
  await ok("POST", `${at("rotated")}/cancellations`, { event_ids: ["unknown"] });
  await eventually("all are queued", async () => {
    return (await ok("POST", `${at("rotated")}/cancellations`, { dry_run: true })).count === 1;
  });
  await first.end("SIGTERM");

  {
    // Nothing is sent in this mode, so the backup also gets events that are not fanned out yet.
    await using _ = await startWithoutDeliveries();
    for (const name of Object.keys(endpoints)) await ok("PATCH", at(name), { paused: false });
    await send("all", "cancelled-in-flight");
    await send("gone", "gone-in-flight");
    await store.backUp(run);
    await run(exportLog);

    await ok("DELETE", `/keys/${keys.revoked.id}`);
    await ok("POST", `/keys/${keys.rotated.id}/rotate`, { overlap_hours: 0 });
    await ok("DELETE", `/keys/${(await makeKey()).id}`);
    await ok("DELETE", at("deleted"));
    await ok("DELETE", `/sources/${source.id}`);
    await ok("DELETE", "/tenants/gone");
    await ok("POST", `${at("all")}/cancellations`, {});
    const event_ids = Array.from({ length: 40 }, (_, i) => `by-own-id-${i}`);
    await ok("POST", `${at("some")}/cancellations`, { event_ids });
    await ok("POST", `${at("rotated")}/cancellations`, { event_ids: ["unknown"] });
    await ok("DELETE", `/events/${erased}/payload`);
    await ok("POST", "/tenants/erased/payload-erasures", { owner_id: "ana@example.com" });
    const { secret } = await ok("POST", `${at("rotated")}/rotate-secret`, { overlap_hours: 0 });
    receiver.secrets.set("/rotated", secret);
    await Deno.writeTextFile(`${folder}/secret.txt`, secret);
    await run(exportLog);
    assert.doesNotMatch(await Deno.readTextFile(`${folder}/audit.jsonl`), /ana@|by-own-id/);
  }

  env.PM_STORE = await store.restore(run, folder);
  {
    await using _ = await startWithoutDeliveries();
    assert.equal(await keyStatus(keys.revoked), 200, "the restore has revived it");
    const repeat = await codeWith(GUIDE, "node repeat.mjs");
    const narrow = { name: "t", level: "tenant", tenant_id: "all", role: "admin" };
    assert.equal((await attempt(repeat, { PYLOTA_KEY: (await ok("POST", "/keys", narrow)).secret })).code, 1);
    const exported = await Deno.readTextFile(`${folder}/audit.jsonl`);
    const last = (action: string): Json =>
      JSON.parse(exported.split("\n").findLast((line) => line.includes(`"${action}"`))!);
    const cut = { field: "event_ids", old: null, new: "…", truncated: true };
    for (
      const [entry, why] of [
        [{ ...last("owner.payloads_erased"), changes: [] }, /failed: the entry does not identify the owner/],
        [{ ...last("webhook.deliveries_cancelled"), changes: [cut] }, /failed: the entry is incomplete/],
        [{ error: { code: "export_incomplete" } }, /Line 1 is not an audit entry/],
        [`\uFEFF${JSON.stringify(last("key.revoked"))}\r\n \r\n{"id":"aud_`, /Line 3 is not an audit entry/],
        ["", /The export is empty/],
      ]
    ) {
      await Deno.writeTextFile(
        `${folder}/bad.jsonl`,
        typeof entry === "string" ? entry : JSON.stringify(entry),
      );
      const { code, text } = await attempt(repeat.replace("audit.jsonl", "bad.jsonl"));
      assert.deepEqual([code, why.test(text)], [1, true], text);
    }
    const results = (await run(repeat)).stdout.trim().split("\n").map((line) => line.split(" "));
    assert.deepEqual(results.map(([, action, , result]) => `${action} ${result}`), [
      "key.revoked repeated",
      "key.rotated repeated",
      "key.created manual",
      "key.revoked absent",
      "webhook.deleted repeated",
      "source.deleted repeated",
      "tenant.deleted repeated",
      "webhook.deliveries_cancelled paused",
      "webhook.deliveries_cancelled paused",
      "event.payload_erased repeated",
      "owner.payloads_erased repeated",
      "webhook.secret_rotated manual",
    ]);
    await run(await codeWith(GUIDE, "endpoints rotate"), { ROTATED: endpoints.rotated.id });
    assert.deepEqual(await Promise.all(Object.values(keys).map(keyStatus)), [401, 401, 200]);
    assert.equal(receiver.arrivals.length, 0);
  }

  await using _ = await startService(env);
  const [later] = await send("erased", "later", 1, { owner: "ana@example.com" });
  await send("all", "later");
  await eventually("the event in flight and the later one are parked", async () => {
    return (await ok("POST", `${at("all")}/cancellations`, { dry_run: true })).count === 2;
  });
  for (const name of ["all", "some"]) {
    await run(await codeWith(GUIDE, "--resume"), { PAUSED: endpoints[name].id });
  }
  for (const name of ["all", "some", "erased", "rotated", "platform"]) {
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
    "/rotated kept",
    "/some kept",
  ]);
  const atPlatform = got((path) => path === "/platform");
  assert.ok(atPlatform.includes("/platform kept"));
  assert.deepEqual(atPlatform.filter((one) => /gone|erased/.test(one)), []);
  assert.deepEqual(receiver.arrivals.filter(({ error }) => error !== null), []);
  assert.match((await api("GET", `/v1/events/${later}`)).text, /"later"/, "the second run spares it");
  await expecting(404, api("GET", "/v1/tenants/gone"));
}

// Side by side, because each waits two minutes for its tenant's deletion.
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
