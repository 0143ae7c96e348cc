/** The outbox recipe of examples/any-database: both relays on both databases, with kill -9. `TEST_SEED` moves the kills. */
import assert from "node:assert/strict";
import { cp } from "node:fs/promises";
import { dirname } from "node:path";
import { requireNode } from "../../../tools/test/nodes.ts";
import { expecting, type Json, listAll, makeApi, makeEndpoint, TYPE } from "../../e2e/process/support/api.ts";
import {
  FIRST_KEY,
  makePlace,
  Process,
  spawnUnread,
  startService,
} from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { freePort } from "../../support/free_port.ts";
import { seeded } from "../../support/manual_time.ts";
import { startMariaDb, whyNoMariaDb } from "../../support/mariadb.ts";
import { PYTHON, whyNoPython } from "../../support/python.ts";
import { eventually, pause, runProgram } from "../../support/within.ts";
import { ROOT } from "../support/blocks.ts";
import { codeWith } from "./support.ts";

const GUIDE = "docs/guides/mysql-sqlite.md", SEED = Number(Deno.env.get("TEST_SEED") ?? 1);
const KILLS = ["before the request", "before the response", "while it deletes"] as const;
const KILLED = 128 + 9;

type Statement = [sql: string, ...values: (string | number)[]];
type Call = ReturnType<typeof makeApi>;

const insert = (data: string, type = TYPE): Statement => [
  "insert into webhook_outbox (tenant, type, data) values ('customer_42', ?, ?)",
  type,
  data,
];
const statementsOf = (sql: string): Statement[] => sql.split(";\n").filter(Boolean).map((one) => [one]);

/** Stands between a relay and the service, to kill the relay at an exact point, or to be a service that is down. */
class Gateway implements AsyncDisposable {
  readonly port = freePort();
  kill: { at: typeof KILLS[number]; afterMs: number; relay: Process } | null = null;
  /** Larger requests get 413, as from a reverse proxy. */
  maxBytes = Infinity;
  duplicates = 0;
  #server: Deno.HttpServer | null = null;

  constructor(readonly api: Call) {}

  open(): void {
    const options = { hostname: "127.0.0.1", port: this.port, onListen() {} };
    this.#server = Deno.serve(options, (request) => this.#forward(request));
  }

  async #forward(request: Request): Promise<Response> {
    const body = await request.bytes(), isPost = request.method === "POST", kill = isPost ? this.kill : null;
    if (body.length > this.maxBytes) return new Response("too large", { status: 413 });
    if (kill?.at === "before the request") return kill.relay.end("SIGKILL").then(() => new Response());
    const names = ["authorization", "idempotency-key"];
    const headers = Object.fromEntries([...request.headers].filter(([name]) => names.includes(name)));
    const answer = await this.api(
      request.method,
      new URL(request.url).pathname,
      isPost ? body : undefined,
      headers,
    );
    this.duplicates += answer.body.data?.filter(({ duplicate }: Json) => duplicate).length ?? 0;
    if (kill?.at === "before the response") await kill.relay.end("SIGKILL");
    else if (kill) void pause(kill.afterMs).then(() => kill.relay.end("SIGKILL"));
    return new Response(answer.text, {
      status: answer.status,
      headers: { "content-type": "application/json", "request-id": answer.headers.get("request-id")! },
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.shutdown();
  }
}

async function trial(folder: string, command: string, DATABASE_URL: string, seed: number): Promise<void> {
  const random = seeded(seed), below = (n: number): number => Math.floor(random() * n);
  const isMySql = DATABASE_URL.startsWith("mysql:");
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  await using _ = await startService(place.env);
  const api = makeApi(place.env.PM_PORT!, FIRST_KEY), anyData = { schema: { type: "object" }, example: {} };
  await expecting(201, api("PUT", `/v1/event-types/${TYPE}`, anyData));
  await expecting(201, api("PUT", "/v1/tenants/customer_42", { name: "Customer 42" }));
  await makeEndpoint(api, "customer_42", receiver.url("/in"));
  const key = { name: "relay", level: "platform", permissions: ["events:send"] };
  await using gateway = new Gateway(api);
  const node = requireNode().path;
  const env = {
    DATABASE_URL,
    PYLOTA_URL: `http://127.0.0.1:${gateway.port}`,
    PYLOTA_KEY: (await expecting(201, api("POST", "/v1/keys", key))).secret,
    PYTHONPATH: `${folder}:${ROOT}clients/python`,
    PYTHONDONTWRITEBYTECODE: "1",
    PATH: [dirname(node), dirname(PYTHON), Deno.env.get("PATH")].join(":"),
  };
  const startRelay = (): Process => new Process(spawnUnread(command.trim().split(" "), env, folder));
  const startWriter = (statements: Statement[], file = `${place.folder}/${crypto.randomUUID()}`): Process => {
    Deno.writeTextFileSync(file, JSON.stringify(statements));
    return new Process(spawnUnread([PYTHON, `${ROOT}tests/docs/guides/fixtures/sql_writer.py`, file], env));
  };
  const sql = async (...statements: Statement[]): Promise<Json[]> => {
    const { code, stdout, stderr } = await startWriter(statements).done();
    assert.equal(code, 0, stderr);
    return JSON.parse(stdout);
  };
  const arrives = (text: string): Promise<unknown> =>
    eventually(`${text} arrives`, () => receiver.arrivals.some(({ body }) => body.includes(text)));
  if (!isMySql) {
    await using early = startRelay();
    assert.equal((await early.done()).code, 1);
    assert.match(early.output, /nor the path of an existing file/);
    await Deno.writeTextFile(DATABASE_URL, "");
  }
  const table = statementsOf(await Deno.readTextFile(`${folder}/${isMySql ? "mysql" : "sqlite"}.sql`));
  await sql(...table, ["create table orders (id int primary key, state text)"]);

  // Each writer dies at a seeded statement, and each relay at one of the three points.
  let order = 0, begun = 0;
  gateway.open();
  for (const at of [...KILLS, ...KILLS]) {
    const statements = Array.from({ length: 12 }, (_, i): Statement[] => [
      ["begin"],
      ["insert into orders values (?, 'paid')", ++order],
      insert(`{"n":"${order}"}`),
      [i > 0 && random() < 0.3 ? "rollback" : "commit"],
    ]).flat();
    // Every other writer dies with its event inserted and not committed.
    const cut = 4 * (2 + below(10)) + (begun++ % 2 === 0 ? 3 : below(4));
    statements.splice(cut, 0, ["KILL"]);
    await using writer = startWriter(statements);
    await using relay = startRelay();
    gateway.kill = { at, afterMs: below(8), relay };
    assert.equal((await writer.done()).code, KILLED, writer.output);
    assert.equal((await relay.done(`the relay is killed ${at}`)).code, KILLED, relay.output);
  }
  gateway.kill = null;
  const expected = (await sql(["select id from orders"])).map(({ id }) => String(id));
  const write = (names: string[], pad = ""): Statement[] => {
    expected.push(...names);
    return names.map((n) => insert(`{"n":"${n}","pad":"${pad}"}`));
  };
  const numbered = (name: string, count: number): string[] =>
    Array.from({ length: count }, (_, i) => `${name}-${i}`);

  // The service is down. More rejected rows than a batch holds come first, and the others need several requests.
  await gateway[Symbol.asyncDispose]();
  const early = numbered("early", 205);
  await sql(
    ["begin"],
    ...early.map((n) => insert(`{"n":"${n}"}`, "order.new")),
    insert(`{"n":"${"x".repeat(600_000)}"}`),
    insert(`{"n":"${"x".repeat(1_100_000)}"}`),
    ...write(numbered("large", 4), "é".repeat(200_000)),
    ["commit"],
  );
  await using relay = startRelay();
  await relay.says(/Cannot send/);
  gateway.open();
  await arrives("large-3");
  const rejected = await sql([await codeWith(GUIDE, "select id")]);
  assert.ok(rejected.length >= 200 && rejected.every(({ error }) => error.length > 0));
  await expecting(201, api("PUT", "/v1/event-types/order.new", anyData));
  await sql([await codeWith(GUIDE, "retry_at = 0")]);
  expected.push(...early);
  const left = (count: number): Promise<unknown> =>
    eventually(
      `${count} rows stay`,
      async () => (await sql(["select id from webhook_outbox where retry_at >= 0"])).length === count,
    );
  await left(2);
  await sql(["delete from webhook_outbox"]);

  // A row that spoils its whole request does not hold up its neighbours.
  gateway.maxBytes = 10_000;
  await sql(["begin"], insert(`{"n":"${"x".repeat(20_000)}"}`), ...write(["neighbour"]), ["commit"]);
  await left(1);

  if (isMySql) { // SQLite has one writer at a time
    const file = `${place.folder}/slow`;
    await using slow = startWriter([["begin"], ...write(["slow"]), ["WAIT"], ["commit"]], file);
    await slow.says(/waiting/);
    await sql(...write(["quick"]));
    await left(1);
    await Deno.remove(file);
    await arrives('"slow"');
    await left(1);
  }
  assert.ok(!relay.ended, relay.output);
  await relay.end("SIGKILL");

  // A new table numbers its rows from 1 again.
  await sql(
    ["drop table webhook_outbox"],
    ...table,
    insert('{"n":"anew","id":9007199254740993,"text":"😀"}'),
  );
  await sql(...statementsOf(await codeWith(GUIDE, "begin;")));
  expected.push("anew", "1001");
  await using last = startRelay();
  await arrives('"data":{"n":"anew","id":9007199254740993,"text":"😀"}');
  await arrives('"data":{"order_id":1001,"amount":42.50}');
  await left(0);

  // The rows of another service's table are loaded beside this one's record. They are discarded, and then kept.
  await last.end("SIGKILL");
  const [record] = await sql(["select id, owner from webhook_outbox"]);
  assert.equal(record.owner, (await expecting(200, api("GET", "/v1/service"))).id);
  for (const choice of ["delete from webhook_outbox;", "where retry_at = -1"]) {
    const isKept = choice.startsWith("where");
    await sql(
      ["insert into webhook_outbox (id, tenant, owner, type, data, retry_at) values (-7, '', 'live/1', '', '{}', -1)"],
      ...isKept ? write(["kept"]) : [insert('{"n":"discarded"}')],
    );
    await using refusing = startRelay();
    assert.equal((await refusing.done("the relay refuses the copy")).code, 1);
    const statement = (await codeWith(GUIDE, choice)).trim();
    assert.ok(
      refusing.output.includes("events of live/1") && refusing.output.includes(statement),
      refusing.output,
    );
    await sql([statement]);
  }
  await using _afterwards = startRelay();
  await arrives('"kept"');

  const events = await listAll(api, "/v1/tenants/customer_42/events");
  const stored = events.filter(({ type }) => type.startsWith("order.")).map(({ id }) => id);
  const dataOf = (id: string): Json => JSON.parse(receiver.arrivals.find((one) => one.id === id)!.body).data;
  await eventually("all arrive", () => stored.every((id) => receiver.arrivals.some((one) => one.id === id)));
  assert.deepEqual(stored.map(dataOf).map(({ n, order_id }) => n ?? `${order_id}`).sort(), expected.sort());
  assert.ok(gateway.duplicates > 0, "a killed relay's rows were sent again");
}

const why = whyNoMariaDb ?? whyNoPython("pymysql");

Deno.test({
  name: `docs: the MySQL and SQLite recipe makes one event of each commit, and none of a rollback${
    why === null ? "" : ` (${why})`
  }`,
  ignore: why !== null,
  async fn(t) {
    await using place = await makePlace();
    await using mariaDb = await startMariaDb(["node", "python"]);
    const { folder } = place;
    await cp(`${ROOT}examples/any-database`, folder, { recursive: true });
    const installed = await runProgram("npm", ["install", "--offline", "--ignore-scripts"], { cwd: folder });
    assert.equal(installed.code, 0, `Run .ci/install, which fills npm's cache.\n${installed.stderr}`);
    await cp(`${ROOT}clients/js`, `${folder}/node_modules/pylota`, { recursive: true });
    let seed = 4 * SEED;
    for (const language of ["node", "python"]) {
      const command = await codeWith(GUIDE, language);
      await t.step(`${language} on MariaDB`, () => trial(folder, command, mariaDb.url(language), seed++));
      await t.step(`${language} on SQLite`, () => trial(folder, command, `${folder}/${language}.db`, seed++));
    }
  },
});
