/** `store promote`. tests/docs/restore_system_test.ts has the deletions, erasures and cancellations. */
import assert from "node:assert/strict";
import { addressKey, linkPath, mailboxKey, makeToken } from "../../../actors/alerts/tokens.ts";
import type { Json } from "../../e2e/process/support/api.ts";
import { freePort } from "../../support/free_port.ts";
import { eventually } from "../../support/within.ts";
import { resultsOf, Site } from "./support.ts";

const makeKey = (site: Site): Promise<Json> =>
  site.ok("POST", "/keys", { name: "app", level: "platform", permissions: ["events:read"] });
const statusWith = async (site: Site, { secret }: Json): Promise<number> =>
  (await site.call("GET", "/events", undefined, secret)).status;

/** Rotates a key, a signing secret and a source's URL after the backup. */
async function rotate(site: Site) {
  const endpoint = await site.endpoint("a"), key = await makeKey(site);
  const source = await site.ok("POST", "/tenants/shop/sources", { name: "git", provider: "github" });
  await site.stopSending();
  await site.send("waiting");
  await site.backUp();
  const successor = await site.ok("POST", `/keys/${key.id}/rotate`, { overlap_hours: 0 });
  const { secret } = await site.ok("POST", `${endpoint.path}/rotate-secret`, { overlap_hours: 0 });
  site.receiver.secrets.set("/a", secret);
  const { url } = await site.ok("POST", `/sources/${source.id}/rotate-url`, { overlap_hours: 0 });
  const audit = await site.exportAudit();
  await site.running.stop();
  const statusAt = async (url: string) =>
    (await site.running.api("POST", new URL(url, "http://x").pathname, {})).status;
  return { endpoint, key, successor, audit, urls: [source.url, url], statusAt };
}

Deno.test("promote: the old store gives the new secrets of rotations, and is held afterwards", async () => {
  await using site = await Site.open();
  const { key, successor, urls, statusAt } = await rotate(site);
  assert.deepEqual(resultsOf(await site.promote(["--from", site.path("live")])), [
    "key.rotated repeated",
    "webhook.secret_rotated repeated",
    "source.url_rotated repeated",
  ]);
  await site.start("copy");
  await site.arrives("/a waiting");
  assert.equal(site.receiver.arrivals[0]!.error, null);
  assert.deepEqual([await statusWith(site, key), await statusWith(site, successor)], [401, 200]);
  assert.equal(await statusAt(urls[0]), 404);
  assert.notEqual(await statusAt(urls[1]), 404);
  await site.start("live");
  assert.equal(await site.hold(), "replaced");
});

Deno.test("promote: an audit log has no secrets, so the replaced ones end, and the endpoint waits", async () => {
  await using site = await Site.open();
  const { endpoint, key, audit, urls, statusAt } = await rotate(site);
  assert.deepEqual(resultsOf(await site.promote(["--audit", audit])), [
    "key.rotated needs_you",
    "webhook.secret_rotated needs_you",
    "source.url_rotated needs_you",
  ]);
  await site.start("copy");
  assert.equal(await statusWith(site, key), 401);
  assert.equal(await statusAt(urls[0]), 404);
  assert.ok((await site.ok("GET", endpoint.path)).paused_at);
});

Deno.test("promote: the last state of an endpoint counts, and one that has moved is paused", async () => {
  await using site = await Site.open();
  const [off, back, moved] = [
    await site.endpoint("off"),
    await site.endpoint("back"),
    await site.endpoint("moved"),
  ];
  await site.backUp();
  for (const { path } of [off, back]) await site.ok("PATCH", path, { enabled: false });
  await site.ok("PATCH", back.path, { enabled: true });
  await site.ok("PATCH", moved.path, { url: site.receiver.url("/elsewhere") });
  resultsOf(await site.promote(["--audit", await site.exportAudit()]));
  await site.start("copy");
  const states = await Promise.all([off, back, moved].map(({ path }) => site.ok("GET", path)));
  assert.deepEqual(states.map(({ enabled, paused_at }) => [enabled, !!paused_at]), [[false, false], [
    true,
    false,
  ], [true, true]]);
});

Deno.test("promote: a recipient who was removed, has unsubscribed, or came with a staging copy, gets no e-mail again", async () => {
  const mail = {
    PM_SMTP_URL: `smtp://127.0.0.1:${freePort()}`,
    PM_SMTP_FROM: "alerts@example.com",
    PM_PUBLIC_URL: "http://127.0.0.1",
  };
  await using site = await Site.open(mail);
  const { path, tenant_id: scope } = await site.endpoint("a"), gone = "gone@example.com";
  const lists = [`${path}/alert-recipients`, "/tenants/shop/alert-recipients"];
  await site.ok("POST", lists[0]!, { addresses: ["removed@example.com", gone, "stays@example.com"] });
  await site.ok("POST", lists[1]!, { addresses: [gone] });
  for (const name of ["copy", "staging"]) await site.backUp(name);
  await site.ok("DELETE", `${lists[0]}/${(await site.ok("GET", lists[0]!)).data[0].id}`);
  const hashKey = Uint8Array.fromBase64(site.env.PM_HASH_KEY!);
  const claims = { scope, to: addressKey(hashKey, gone), mailbox: mailboxKey(hashKey, gone), at: Date.now() };
  const link = `${linkPath("unsubscribe")}?token=${makeToken(hashKey, "unsubscribe", claims)}`;
  assert.equal((await site.running.api("POST", link)).status, 200);
  const audit = await site.exportAudit();
  await site.running.stop();

  assert.equal((await site.promote(["--audit", audit])).error, undefined);
  await site.start("copy");
  const statuses = async (list: string) =>
    (await site.ok("GET", list)).data.map(({ address, status }: Json) => `${address} ${status}`);
  assert.deepEqual(await Promise.all(lists.map(statuses)), [
    [`${gone} unsubscribed`, "stays@example.com pending"],
    [`${gone} unsubscribed`],
  ]);

  const staging = { ...mail, PM_ENV_NAME: "staging", PM_STORE: site.path("staging") };
  const { key } = (await site.promote(["--staging"], staging)).result;
  await site.start("staging", staging);
  const [{ id, status }] = (await site.ok("GET", lists[0]!, undefined, key)).data;
  assert.equal(status, "unsubscribed");
  assert.match((await site.call("POST", `${lists[0]}/${id}/resend`, {}, key)).text, /this is a staging copy/);
});

Deno.test("promote: the store stays held without a source that reaches back, or after a change that failed", async () => {
  await using site = await Site.open();
  const { path } = await site.endpoint("a");
  await site.backUp();
  await Deno.writeFile(site.path("torn"), (await Deno.readFile(site.path("copy"))).fill(255, 12_288));
  await site.ok("POST", `${path}/cancellations`, { types: ["order.*"] });
  const truncated = (entry: Json) => ({
    ...entry,
    changes: entry.changes.map((one: Json) => ({ ...one, truncated: true })),
  });
  const cases: [() => Promise<string[]>, RegExp][] = [
    [() => Promise.resolve([]), /up to 20.*Nothing waits.*Nothing that was revoked.*--from.*--yes/s],
    [
      async () => ["--audit", await site.exportAudit((all) => all.slice(0, 1))],
      /may lack the first changes.*--yes/s,
    ],
    [async () => ["--audit", await site.exportAudit((all) => all.map(truncated))], /stays held.*lacks some/s],
    [
      async () => ["--audit", await site.exportAudit((all) => [...all, {}])],
      /line \d+ is not an audit entry/,
    ],
    [() => Promise.resolve(["--from", site.path("live")]), /a service runs on/],
    [() => Promise.resolve(["--from", site.path("misspelt")]), /there is no such file/],
    [() => Promise.resolve(["--from", site.path("torn")]), /it is damaged.*--audit/],
    [() => Promise.resolve(["--from", site.path("copy")]), /--from must be the old store/],
  ];
  for (const [args, why] of cases) assert.match((await site.promote(await args())).error ?? "", why);
  await site.start("copy");
  assert.equal(await site.hold(), "backup");
});

Deno.test("promote: a slip in the stores, the name or the mode needs a confirmation, or is refused", async () => {
  await using site = await Site.open();
  await site.backUp("older");
  await site.endpoint("a");
  await site.backUp();
  await site.backUp("staging");
  await site.running.stop();
  const staging = { PM_ENV_NAME: "staging" }, from = (name: string) => ["--from", site.path(name)];
  await site.promote(["--staging"], { ...staging, PM_STORE: site.path("staging") });
  const cases: [string[], Record<string, string>, RegExp][] = [
    [["--staging"], { ...staging, PM_STORE: site.path("live") }, /Nothing shows that it is a copy/],
    [from("live"), staging, /comes from the environment "local".*add --staging/],
    [from("older"), {}, /older than the store.*not the live one either, because it comes from a backup/],
    [from("copy"), { PM_STORE: site.path("live") }, /It needs no promotion/],
    [[...from("staging"), "--yes"], {}, /those of a staging copy/],
  ];
  for (const [args, env, why] of cases) assert.match((await site.promote(args, env)).error ?? "", why);
  await site.start("live");
  assert.equal(await site.hold(), null);
});

Deno.test("promote: a later promotion does not repeat what an earlier one has repeated", async () => {
  await using site = await Site.open();
  const { audit } = await rotate(site);
  assert.equal(resultsOf(await site.promote(["--audit", audit])).length, 3);
  assert.deepEqual(resultsOf(await site.promote(["--audit", audit, "--yes"])), []);
});

Deno.test("promote: a store on which a service delivers is refused, also for staging", async () => {
  await using site = await Site.open();
  const { path } = await site.endpoint("a");
  const { error } = await site.promote(["--staging", "--yes"], { PM_STORE: site.path("live") });
  assert.match(error!, /a service runs on it, and is delivering/);
  assert.equal((await site.ok("GET", path)).enabled, true);
});

Deno.test("O2, Q1: sequences jump past the lost ones, and an ordered endpoint does not wait for the hole", async () => {
  await using site = await Site.open();
  await site.endpoint("a", { ordering: "owner" });
  await site.send("1", { owner: "cart" });
  await site.arrives("/a 1");
  await site.backUp();
  await site.send("lost", { owner: "cart" });
  await site.send("lost too", { owner: "new" });
  await site.arrives("/a lost", "/a lost too");
  await site.running.stop();

  await site.start("copy");
  await site.send("held", { owner: "cart" });
  await site.running.stop();
  await site.promote(["--yes"]);
  await site.start("copy");
  for (const owner of ["cart", "new", "cart"]) {
    await site.send(`later ${owner} ${site.arrived.length}`, { owner });
  }
  const sequencesOf = (owner: string): number[] =>
    [
      ...new Set(
        site.receiver.arrivals.map(({ body }) => JSON.parse(body)).filter((one) => one.owner === owner)
          .map(({ id, sequence }) => `${id} ${sequence}`),
      ),
    ].map((one) => Number(one.split(" ")[1]));
  await eventually("all arrive", () => sequencesOf("cart").length === 5 && sequencesOf("new").length === 2);
  for (const sequences of [sequencesOf("cart"), sequencesOf("new")]) {
    assert.ok(sequences.every((one, i) => i === 0 || one > sequences[i - 1]!), `${sequences}`);
  }
});

Deno.test("promote: a staging copy reaches no customer, and has one new key", async () => {
  await using site = await Site.open();
  const { path } = await site.endpoint("a");
  const source = await site.ok("POST", "/tenants/shop/sources", { name: "git", provider: "github" });
  await site.ok("PATCH", path, { paused: true });
  await site.send("parked");
  await eventually(
    "it is queued",
    async () => (await site.ok("POST", `${path}/cancellations`, { dry_run: true })).count === 1,
  );
  await site.stopSending();
  await site.ok("PATCH", path, { paused: false });
  const { event } = await site.send("unrouted");
  await site.backUp();

  const staging = { PM_ENV_NAME: "staging" }, { key } = (await site.promote(["--staging"], staging)).result;
  await site.start("copy", staging);
  assert.equal((await site.call("GET", "/status")).status, 401, "production's key");
  assert.equal((await site.ok("GET", path, undefined, key)).enabled, false);
  assert.equal((await site.running.api("POST", new URL(source.url, "http://x").pathname, {})).status, 404);

  assert.match((await site.call("POST", `${path}/test`, {}, key)).text, /this is a staging copy/);

  await eventually("the unrouted event ends as cancelled, and not as missed", async () => {
    const { data } = await site.ok("GET", `${path}/deliveries`, undefined, key);
    return data.some(({ event_id, error }: Json) => event_id === event.id && error === "cancelled");
  });

  // Even an endpoint that somebody enables gets none of production's events.
  await site.ok("PATCH", path, { enabled: true }, key);
  await site.ok("POST", "/events", { tenant: "shop", type: "order.paid", data: { n: "staging" } }, key);
  await site.arrives("/a staging");
  await eventually(
    "nothing waits",
    async () => (await site.ok("POST", `${path}/cancellations`, { dry_run: true }, key)).count === 0,
  );
  assert.deepEqual(site.arrived, ["/a staging"]);
});
