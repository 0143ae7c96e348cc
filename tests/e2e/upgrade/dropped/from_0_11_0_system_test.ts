/**
 * J1: release 0.11.0 drops deliveries when its store loses a commit that recorded part of a job, as in an asynchronous
 * failover. Here that release runs from the repository's history, and this release then opens what it left.
 */
import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { checkoutOf } from "../../../support/checkouts.ts";
import { secretsPath } from "../../../../lib/settings/local_secrets.ts";
import { type Job, jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { startServer } from "../../../../main.ts";
import { parseConfig } from "../../../../runtimes/deno/config.ts";
import { json, pmail } from "../../../cli/support.ts";
import { expecting, makeApi, makeTenantType, TYPE } from "../../process/support/api.ts";
import { FIRST_KEY, makePlace, type Place, startService } from "../../process/support/process.ts";
import { type Arrival, type Receiver, startReceiver } from "../../process/support/receiver.ts";
import { checkAttempts, noJobsLeft } from "../../process/support/store.ts";
import { noNames } from "../../../support/no_names.ts";
import { eventually } from "../../../support/within.ts";

const RELEASE = "ccf39fb0e6e339a4b253fc0fbd02ec7229542199";
const PATHS = ["/plain", "/ordered"];

/** The responses to the first event of each owner, which the test holds back. */
type Held = Map<string, PromiseWithResolvers<number>>;

const nameOf = ({ body }: Arrival): string => JSON.parse(body).data.n;

/** Two owners send two events each. The release drops `a1` at both endpoints, which blocks `a2` at the ordered one. */
async function dropInRelease({ env }: Place, receiver: Receiver, held: Held): Promise<void> {
  const root = await checkoutOf(RELEASE), call = makeApi(env.PM_PORT!, FIRST_KEY);
  await using release = await startService(env, { root });
  const { id: partner_id } = await expecting(201, call("POST", "/v1/partners", { name: "Partner" }));
  const { id: tenant } = await expecting(
    201,
    call("POST", "/v1/tenants", { slug: "acme", name: "Acme", partner_id }),
  );
  await makeTenantType(call, tenant);
  for (const path of PATHS) {
    const ordering = path === "/ordered" ? "owner" : null;
    const body = { url: receiver.url(path), events: [TYPE], ordering, timeout_seconds: 30 };
    const { secret } = await expecting(201, call("POST", `/v1/tenants/${tenant}/webhooks`, body));
    receiver.secrets.set(path, secret);
  }
  const setStatus = (status: string): Promise<unknown> =>
    expecting(200, call("PATCH", `/v1/partners/${partner_id}`, { status }));
  const send = async (...names: string[]): Promise<void> => {
    const events = names.map((n) => ({ tenant, type: TYPE, owner: n[0], data: { n } }));
    const { status, text } = await call("POST", "/v1/events/batch", { events });
    assert.ok(status < 300, text);
  };
  using kv = await Deno.openKv(env.PM_STORE);
  // The end of a suspension merges an endpoint's deliveries into one job.
  await setStatus("suspended");
  await send("a1", "b1");
  await eventually(
    "all four deliveries are parked",
    async () => (await Array.fromAsync(kv.list({ prefix: jobKeys.parkedAll() }))).length === 4,
  );
  await setStatus("active");
  await eventually("each endpoint has one claimed job with both deliveries", async () => {
    const jobs = await Array.fromAsync(kv.list<Job>({ prefix: jobKeys.jobs() }));
    return jobs.filter(({ value }) => value.kind === "deliver" && value.by && value.items.length === 2)
      .length === 2;
  });

  // The copy is the standby. It has every row with its version, and misses the commits that follow.
  using file = new DatabaseSync(env.PM_STORE!);
  file.exec("pragma busy_timeout = 10000; create temp table standby as select * from kv");
  held.get("a1")!.resolve(500);
  await eventually(
    "both failures are recorded",
    async () => (await Array.fromAsync(kv.list({ prefix: ["pair"] }))).length === 2,
  );
  file.exec("begin immediate; delete from kv; insert into kv select * from standby; commit");
  held.get("b1")!.resolve(204);
  held.clear();

  await send("a2", "b2");
  await noJobsLeft(env.PM_STORE!);
  assert.equal((await release.end("SIGTERM")).code, 0, release.output);
}

Deno.test("J1: deliveries that 0.11.0 dropped arrive after the upgrade, and doctor --deep sees them", async () => {
  const held: Held = new Map(["a1", "b1"].map((name) => [name, Promise.withResolvers<number>()]));
  await using receiver = startReceiver((arrival) => held.get(nameOf(arrival))?.promise ?? 204);
  using _release = { [Symbol.dispose]: () => held.forEach(({ resolve }) => resolve(503)) };
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  const accepted = (): string[][] => PATHS.map((path) => receiver.accepted(path).map(nameOf));
  await dropInRelease(place, receiver, held);
  assert.deepEqual(accepted().map((names) => names.sort()), [["a2", "b1", "b2"], ["b1", "b2"]]);
  receiver.arrivals.length = 0;

  const deep = ["doctor", "--deep", "--skip", "dns,endpoints"], copy = `${place.folder}/copy.db`;
  using file = new DatabaseSync(place.env.PM_STORE!);
  file.prepare("vacuum into ?").run(copy);
  await Deno.copyFile(secretsPath(place.env.PM_STORE!), secretsPath(copy));
  const { stdout } = await pmail({ ...place.env, PM_STORE: copy }, ...deep);
  assert.match(stdout, /^! dropped deliveries: 2 found in 4 events, and repaired$/m);

  const service = await startServer(parseConfig(place.env), { host: { resolver: noNames }, write() {} });
  await using _stop = { [Symbol.asyncDispose]: () => service.stop() };
  const env = { PM_URL: `http://127.0.0.1:${place.env.PM_PORT}`, PM_API_KEY: FIRST_KEY };
  const { deep: report } = await json(env, [...deep, "--api", "--dry-run", "--since", "1h"], 1);
  assert.deepEqual(report, { events: 4, dropped: 2, repaired: 0, uncertain: 0, uncertain_examples: [] });

  await service.sweep();
  await eventually("the dropped deliveries arrive", () => receiver.arrivals.length >= 3);
  await noJobsLeft(place.env.PM_STORE!);
  assert.deepEqual(accepted(), [["a1"], ["a1", "a2"]]);
  assert.ok(receiver.arrivals.every(({ error }) => error === null));
  assert.equal(await checkAttempts(place.env.PM_STORE!), 8);
});
