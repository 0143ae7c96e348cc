/** The commands that call the API, against a real service: what an operator does in a day. */
import assert from "node:assert/strict";
import { expecting, makeApi, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import {
  FIRST_KEY,
  makePlace,
  spawn,
  spawnDeno,
  startService,
  wordsOf,
} from "../../e2e/process/support/process.ts";
import { eventually } from "../../support/within.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { json, pmail } from "../support.ts";

/** Runs before the doctor, which then asks no name server: without permissions it uses `Deno.resolveDns`. */
const RESOLVER = "data:text/javascript,Deno.resolveDns = async () => [];" +
  "Deno.permissions.querySync = () => ({ state: 'denied' });";

Deno.test("pmail: endpoints, events, keys and dead letters over the API", async (t) => {
  let status = 204;
  await using receiver = startReceiver(() => status);
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  await using _service = await startService(place.env);
  const env = { ...place.env, PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  const api = makeApi(place.env.PM_PORT!, FIRST_KEY);
  const tenant = await makeTenant(api, "acme");
  const append = async (n: string): Promise<string> =>
    (await expecting(201, api("POST", `/v1/tenants/${tenant}/owners/o/events`, { type: TYPE, data: { n } })))
      .event.id;
  let hook = "", event = "";

  await t.step("endpoints create shows the secret once, list never", async () => {
    const made = await json(env, [
      "endpoints",
      "create",
      "--tenant",
      tenant,
      "--url",
      receiver.url("/in"),
      "--v1a",
    ]);
    assert.match(made.secret, /^whsec_/);
    assert.deepEqual([made.events, made.signature_versions], [["*"], ["v1", "v1a"]]);
    receiver.secrets.set("/in", made.secret);
    hook = made.id;
    const listed = await pmail(env, "endpoints", "list", "--tenant", tenant);
    assert.match(listed.stdout, new RegExp(`${hook} +new +0 +0 +\\* +http`));
    assert.ok(!listed.stdout.includes("whsec_"));
  });

  await t.step("endpoints test answers the attempt, and exits 1 when it does not succeed", async () => {
    assert.equal((await json(env, ["endpoints", "test", hook])).status, "succeeded");
    assert.equal(receiver.accepted("/in").at(-1)!.error, null);
    status = 500;
    assert.equal((await json(env, ["endpoints", "test", hook], 1)).error, "status_5xx");
    status = 204;
  });

  await t.step("events list, show and trace tell of an event what there is", async () => {
    event = await append("1");
    await eventually("it is delivered", () => receiver.accepted("/in").some(({ id }) => id === event));
    const { data } = await json(env, ["events", "list", "--tenant", tenant, "--type", TYPE, "--since", "1h"]);
    assert.deepEqual(data.map((row: { id: string }) => row.id), [event]);
    const sent = receiver.accepted("/in").find(({ id }) => id === event)!;
    assert.equal((await pmail(env, "events", "show", event)).stdout.trimEnd(), sent.body, "the very bytes");
    const trace = await pmail(env, "events", "trace", event);
    assert.match(trace.stdout, new RegExp(`${hook} \\(tenant\\) succeeded\n {2}#1 .* succeeded: 204`));
  });

  await t.step("events tail prints new events as they come", async () => {
    await using tail = spawn("pylota-webhooks", env, [
      ...["events", "tail", "--tenant", tenant, "--type", TYPE, "--since", "1h", "--count", "3", "--json"],
    ]);
    await eventually("it has begun", () => tail.output.includes(event));
    const more = [await append("2"), await append("3")];
    const { code, stdout } = await tail.done();
    assert.equal(code, 0);
    const lines = stdout.trim().split("\n").map((line) => JSON.parse(line).id);
    assert.deepEqual(lines, [event, ...more], "each once, oldest first");
  });

  await t.step("endpoints replay delivers again, by ids and by a window", async () => {
    const times = () => receiver.accepted("/in").filter(({ id }) => id === event).length;
    assert.deepEqual(await json(env, ["endpoints", "replay", hook, "--event", event]), { queued: 1 });
    await eventually("again", () => times() === 2);
    assert.equal(
      (await json(env, ["endpoints", "replay", hook, "--since", "1h", "--status", "succeeded"])).queued,
      3,
    );
    await eventually("and again", () => times() === 3);
    assert.equal((await pmail(env, "endpoints", "replay", hook)).code, 2, "neither");
    assert.equal(
      (await pmail(env, "endpoints", "replay", hook, "--event", event, "--since", "1h")).code,
      2,
      "both",
    );
  });

  await t.step("endpoints rotate makes a new secret", async () => {
    const rotated = await json(env, ["endpoints", "rotate", hook, "--overlap-hours", "1"]);
    assert.notEqual(rotated.secret, receiver.secrets.get("/in"));
    const replaced = await json(env, ["endpoints", "rotate", hook]);
    assert.deepEqual(replaced.older_secret_expiries, [rotated.previous_secret_expires_at]);
    receiver.secrets.set("/in", replaced.secret);
    assert.equal((await json(env, ["endpoints", "test", hook])).status, "succeeded");
    assert.equal(receiver.accepted("/in").at(-1)!.error, null);
  });

  await t.step("channels are set, shown and unset, filter a list, and explain a trace", async () => {
    const printed = async (...args: string[]) => (await pmail(env, ...args)).stdout;
    assert.deepEqual((await json(env, ["endpoints", "update", hook, "--channels", "eu, us"])).channels, [
      "eu",
      "us",
    ]);
    assert.match(await printed("endpoints", "show", hook), /channels +eu, us/);
    const body = { tenant, type: TYPE, data: { n: "asia" }, channels: ["asia", "jp"] };
    const { id } = (await expecting(201, api("POST", "/v1/events", body))).event;
    assert.match(await printed("events", "trace", id), /its channels: asia, jp\n.* not_matched: channels \(/);
    assert.match(
      await printed("events", "list", "--tenant", tenant),
      /^OCCURRED +ID +TYPE +OWNER +SEQ +EVENT_ID +CHANNELS\n(\S+ +){6}asia,jp\n.* -\n/,
    );
    assert.equal((await json(env, ["events", "list", "--tenant", tenant, "--channel", "jp"])).data.length, 1);
    assert.deepEqual(
      (await json(env, ["events", "list", "--tenant", tenant, "--delivery-status", "skipped"])).data,
      [],
    );
    assert.equal((await json(env, ["endpoints", "update", hook, "--unset", "channels"])).channels, null);
  });

  await t.step("endpoints update changes only what it is given, and show prints it", async () => {
    const update = (...options: string[]) => json(env, ["endpoints", "update", hook, ...options]);
    const changed = await update("--description", "two words", "--header", "X-Team: hidden", "--pause");
    assert.deepEqual([changed.url, changed.signature_versions], [receiver.url("/in"), ["v1", "v1a"]]);
    const { stdout } = await pmail(env, "endpoints", "show", hook);
    assert.match(stdout, /^state +paused\nurl .+\ndescription +two words\nevents +\*\nheaders +x-team\n/im);
    const cleared = await update("--unset", "description,header", "--resume");
    assert.deepEqual([cleared.description, cleared.headers, cleared.paused_at], [null, {}, null]);
    for (const wrong of [[], ["--unset", "url"], ["--description", "x", "--unset", "description"]]) {
      assert.equal((await pmail(env, "endpoints", "update", hook, ...wrong)).code, 2, wrong.join(" "));
    }
  });

  await t.step("a secret comes from a file or a variable", async () => {
    const secret = (letter: string) => `whsec_${letter.repeat(32)}`, file = `${place.folder}/secret.txt`;
    await Deno.writeTextFile(file, `\uFEFF${secret("a")}\r\n`);
    const rotate = ["endpoints", "rotate", hook];
    assert.equal((await json(env, [...rotate, "--secret-file", file])).secret, secret("a"));
    const rotated = await json({ ...env, PYLOTA_SECRET: secret("b") }, [
      ...rotate,
      "--secret-env",
      "PYLOTA_SECRET",
    ]);
    assert.equal(rotated.secret, secret("b"));
    receiver.secrets.set("/in", rotated.secret);
  });

  await t.step("keys create --api, list, rotate and revoke", async () => {
    const made = await json(env, [
      ...["keys", "create", "--api", "--level", "tenant", "--tenant", tenant],
      ...["--permissions", "events:read", "--name", "reader", "--expires-in-days", "3"],
    ]);
    const reader = { ...env, PYLOTA_KEY: made.secret };
    assert.equal((await json(reader, ["events", "list", "--tenant", tenant, "--type", TYPE])).data.length, 4);
    const denied = await pmail(reader, "endpoints", "test", hook);
    assert.deepEqual([denied.code, /webhooks:manage/.test(denied.stderr)], [1, true], denied.stderr);
    const next = await json(env, ["keys", "rotate", made.id, "--overlap-hours", "0"]);
    assert.equal((await pmail(reader, "events", "list", "--tenant", tenant)).code, 1, "the old one is over");
    await json(env, ["keys", "revoke", next.id, "--yes"]);
    const listed = await pmail(env, "keys", "list", "--tenant", tenant);
    assert.equal(listed.stdout.match(/ revoked /g)?.length, 2, listed.stdout);
  });

  await t.step("--tenant takes the application's own id of a customer", async () => {
    await expecting(201, api("PUT", "/v1/tenants/customer_42", {}));
    const own = ["--tenant", "customer_42"];
    const made = await json(env, ["endpoints", "create", ...own, "--url", receiver.url("/own")]);
    assert.deepEqual(
      (await json(env, ["endpoints", "list", ...own])).data.map(({ id }: { id: string }) => id),
      [
        made.id,
      ],
    );
    assert.deepEqual(await json(env, ["events", "list", ...own]), { data: [] });
    await json(env, ["keys", "create", "--api", "--level", "tenant", "--role", "support", ...own]);
    const { data: keys } = await json(env, ["keys", "list", ...own]);
    assert.deepEqual([keys.length, keys[0].role], [1, "support"]);
    assert.deepEqual(await json(env, ["keys", "list", "--all-scopes", "--limit", "1"]), { data: keys });
  });

  await t.step("dlq list and redrive", async () => {
    assert.deepEqual(await json(env, ["dlq", "list"]), { data: [] });
    const gone = await pmail(env, "dlq", "redrive", "dlq_01K0000000000000000000000A", "--json");
    assert.equal(gone.code, 1);
    assert.equal(JSON.parse(gone.stderr).error.code, "dead_letter_not_found");
  });

  await t.step("doctor beside it: well, and what is not is named with its mend", async () => {
    const before = receiver.arrivals.length;
    const [run, ...rest] = wordsOf("pylota-webhooks");
    await using doctor = spawnDeno([run!, "--preload", RESOLVER, ...rest, "doctor", "--json"], env);
    const { code, stdout } = await doctor.done();
    assert.equal(code, 0, doctor.output);
    const well = JSON.parse(stdout);
    assert.match(stdout, /a resolver responds/);
    assert.equal(receiver.arrivals.length, before, "it posts nothing");
    assert.deepEqual([well.failed, well.findings.at(-1).check], [0, "endpoint"], JSON.stringify(well));
    assert.match(
      well.findings.find(({ check }: { check: string }) => check === "store").found,
      /1 service runs/,
    );
  });

  await t.step("tenants delete needs --yes, and deletion follows it", async () => {
    const { id } = await expecting(201, api("PUT", "/v1/tenants/a%2Fb", {}));
    assert.match((await pmail(env, "tenants", "delete", "a/b")).stderr, /--yes is needed/);
    assert.match((await pmail(env, "tenants", "list")).stdout, new RegExp(`${id} +a/b`));
    assert.match(
      (await pmail(env, "tenants", "delete", "a/b", "--yes")).stdout,
      new RegExp(`^${id} is deleted`),
    );
    assert.equal((await json(env, ["tenants", "deletion", id])).tenant_id, id);
    assert.ok(!(await pmail(env, "tenants", "list")).stdout.includes(id));
  });

  await t.step("events erase and erase-owner need --yes, and erasure follows the owner's", async () => {
    await expecting(201, api("PUT", "/v1/tenants/forgetful", {}));
    await expecting(
      201,
      api("PUT", "/v1/tenants/forgetful/event-types/user.seen", { schema: true, example: 1 }),
    );
    const event = { tenant: "forgetful", owner: "users/Zoë 7", type: "user.seen", data: 1 };
    for (const event_id of ["seen/1", "seen/2"]) await api("POST", "/v1/events", { ...event, event_id });
    const ofOwner = ["events", "erase-owner", event.owner, "--tenant", "forgetful"];
    for (const command of [["events", "erase", "seen/1"], ofOwner]) {
      assert.match((await pmail(env, ...command)).stderr, /--yes is needed/);
    }
    assert.equal(
      (await pmail(env, "events", "erase", "seen/1", "--yes")).stdout.trim(),
      "the payload of seen/1 is erased",
    );
    await expecting(404, api("GET", "/v1/events/seen%2F1"));
    const { id } = await json(env, [...ofOwner, "--yes", "--wait"]);
    const { stdout } = await pmail(env, "events", "erasure", id, "--tenant", "forgetful");
    assert.equal(stdout.trim(), `${id} erased the payloads of 2 events`);
  });

  await t.step("a service that cannot be reached, and a key that is none", async () => {
    const away = await pmail({ ...env, PYLOTA_URL: "http://127.0.0.1:1" }, "endpoints", "list");
    assert.deepEqual(
      [away.code, /Cannot reach http:\/\/127.0.0.1:1/.test(away.stderr)],
      [1, true],
      away.stderr,
    );
    const wrong = await pmail({ ...env, PYLOTA_KEY: "pmk_test_nonsense" }, "endpoints", "list");
    assert.deepEqual([wrong.code, wrong.stderr.includes("nonsense")], [1, false], "and it is not repeated");
    const none = await pmail({ ...env, PYLOTA_KEY: "" }, "endpoints", "list");
    assert.deepEqual([none.code, /PYLOTA_KEY is not set/.test(none.stderr)], [1, true]);
  });

  await t.step("webhooks commands take an external id, and secret follows the tenant's policy", async () => {
    await expecting(201, api("PUT", "/v1/tenants/labelled", {}));
    const named = ["billing", "--tenant", "labelled"];
    const options = [
      "--url",
      receiver.url("/labelled"),
      "--metadata",
      "query=a=b",
      "--external-id",
      ...named,
    ];
    const made = await json(env, ["endpoints", "create", ...options]);
    assert.deepEqual(made.metadata, { query: "a=b" });
    assert.match((await pmail(env, "endpoints", "show", "billing")).stderr, /external id with --tenant/);
    assert.match((await pmail(env, "endpoints", "secret", made.id)).stderr, /readable_secrets/);
    await expecting(200, api("PATCH", "/v1/tenants/labelled", { policy: { readable_secrets: true } }));
    assert.equal((await pmail(env, "endpoints", "secret", ...named)).stdout, `${made.secret}\n`);
    const typo = await pmail(env, "endpoints", "show", "biling", "--tenant", "labelled");
    assert.match(typo.stderr, /the tenant "labelled" has none/);
    for (const scope of [["--tenant", "labelled"], []]) {
      const url = receiver.url("/prefixed");
      const { id } = await json(env, [
        "endpoints",
        "create",
        "--url",
        url,
        "--external-id",
        "whk_123",
        ...scope.length > 0 ? scope : ["--all-tenants"],
      ]);
      assert.equal((await json(env, ["endpoints", "show", "whk_123", ...scope])).id, id);
    }
  });
});
