/**
 * `deno run --allow-all tests/support/snapshots/make.ts` makes the snapshot of this release:
 * `{version}.jsonl` and its facts. Run it once for a release, before the next one changes how anything is
 * stored, and commit both. Old ones are never made anew.
 *
 * The store is that of a service killed at a bad moment. One event is not fanned out yet, one is in flight,
 * one is to be retried, some are parked for a suspended partner, and one is a dead letter. One endpoint is
 * amid a rotation. `receiver_settings.ts` adds the forms of format 5, `application.ts` those of format 6,
 * `outages.ts` those of format 7, `extras.ts` those of format 9, and each `format_N.ts` those of a later one.
 * All is sealed under the tests' own master key.
 */
import assert from "node:assert/strict";
import { rotateSecret } from "../../../actors/accounts/endpoints/credentials/rotation.ts";
import { createKey } from "../../../actors/accounts/keys/api_keys.ts";
import { createIdentity } from "../../../actors/mail/mailbox/identity.ts";
import { receiveMessage } from "../../../actors/mail/mailbox/receive.ts";
import { readState } from "../../../actors/delivery/attempts/delivery_state.ts";
import { updatePartner } from "../../../actors/accounts/tenants/tenancy.ts";
import { appendPlatformEvent } from "../../../actors/outbox/platform/platform_event.ts";
import type { Appended } from "../../../actors/outbox/owner.ts";
import type { EventId, IdentityId } from "../../../lib/ids.ts";
import { loadEvent } from "../../../lib/store/events/event_store.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type DeadLetter, jobKeys } from "../../../lib/store/rows/jobs.ts";
import type { OwnerRef } from "../../../lib/store/rows/owners.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { readJson } from "../../../lib/json/json.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { filtered } from "../../../lib/events/match.ts";
import { RELEASE } from "../../../lib/release.ts";
import { openSchema } from "../../../migrations/versions.ts";
import { Mailbox } from "../../actors/alerts/support.ts";
import { mail, NOOR } from "../../actors/mail/support.ts";
import { manyFields } from "../large_types.ts";
import { events, jobs, parked } from "../rows.ts";
import { World } from "../world.ts";
import { application } from "./application.ts";
import { dump } from "./dump.ts";
import { digestOf, type Facts } from "./facts.ts";
import { format10 } from "./format_10.ts";
import { format11 } from "./format_11.ts";
import { outages } from "./outages.ts";
import { receiverSettings } from "./receiver_settings.ts";
import { extras } from "./extras.ts";

const FINE = "https://fine.example.com/in", FAILING = "https://failing.example.com/in";
const HELD = "https://held.example.com/in", OPS = "https://ops.example.com/in";
const SEED = 20_261_001;

export async function makeSnapshot(): Promise<{ rows: string; facts: Facts }> {
  const kv = await Deno.openKv(":memory:");
  try {
    const w = new World(kv, SEED);
    await openSchema({ kv, now: w.now, jobShards: 8 });
    const mailbox = new Mailbox();
    await w.isolate({ email: mailbox.deps });
    return { facts: await fill(w, mailbox), rows: await dump(kv) };
  } finally {
    kv.close();
  }
}

async function fill(w: World, mailbox: Mailbox): Promise<Facts> {
  const earlier = await outages(w, mailbox);
  await w.advance(SECOND_MS); // the endpoints below are younger than those events
  const partner = await w.done(w.partner());
  const tenant = await w.done(w.tenant()), held = await w.done(w.tenant(partner));
  await w.done(
    w.first.system.eventTypes.put(tenant.id, {
      name: "order.paid",
      description: "An order was paid.",
      schema: { type: "object" },
      example: { n: 1 },
    }),
  );
  const types = await openTypes(w, held);
  const shapes = { headers: { "x-token": "t-1" }, signature_versions: ["v1", "v1a"] as ["v1", "v1a"] };
  const endpoints: Record<string, EndpointRow> = {
    [OPS]: await w.done(w.endpoint(null, OPS)),
    [FINE]: await w.done(w.endpoint(tenant, FINE, shapes)),
    [FAILING]: await w.done(w.endpoint(tenant, FAILING, { events: ["order.paid"] })),
    [HELD]: await w.done(w.endpoint(held, HELD, { events: ["Orders/*", "order.*"] })),
  };
  const secrets = Object.fromEntries(
    Object.entries(endpoints).map(([url, { id }]) => [url, [w.secrets.get(id)!]]),
  );
  const apiKey = await keyOf(w, tenant);

  // Delivered everywhere but to one, which is tried again later. The event of one mail takes several rows.
  w.net.at(FAILING, 500);
  const seen = `evt_${w.first.ids.ulid()}` as EventId;
  const [first] = await w.done(w.append(tenant, [{ event_id: seen }]));
  const box: OwnerRef & { id: IdentityId } = {
    kind: "mailbox",
    tenant: tenant.id,
    id: w.first.ids.next("identity"),
  };
  const { owners } = w.first.system;
  await w.done(owners.run(box, (tx) => createIdentity(tx, { display_name: "Noor Aziz", address: NOOR })));
  await w.done(owners.run(box, (tx) => receiveMessage(tx, mail())));
  await w.done(w.append(tenant, [{ data: { text: "x".repeat(70_000) } }]));
  await w.advance(5 * SECOND_MS);

  // A platform event, which marks its family as in use.
  const joined = { type: "member.joined", data: { user_id: `usr_${w.first.ids.ulid()}`, role: "admin" } };
  await w.done(appendPlatformEvent(w.first.system, tenant.id, joined));
  await w.advance(SECOND_MS);

  const { secret } = await w.done(rotateSecret(w.first.system, endpoints[FINE]!.id, 168, null));
  secrets[FINE] = [secret, ...secrets[FINE]!];

  await w.done(updatePartner(w.first.system, partner, { status: "suspended" }, null));
  const heldEvents = await w.done(w.append(held, 2, "held"));
  await w.advance(SECOND_MS);
  assert.equal((await parked(w)).length, 2);
  const letter = await giveUpOn(w, endpoints[OPS]!, first!);
  const app = await application(w);
  const receivers = await receiverSettings(w);
  const withExtras = await extras(w), inFormat10 = await format10(w), inFormat11 = await format11(w);

  // The last thing: killed while one attempt is open, and before another event has been told to anybody.
  w.net.at(FINE, "hang");
  await w.done(w.append(tenant));
  w.first.kv.afterCommit = () => w.first.crash();
  const unseen = w.append(tenant);
  unseen.catch(() => {});
  await w.settle();
  assert.ok((await jobs(w)).length >= 3, "a job for each that waits");
  return {
    release: RELEASE,
    now: w.time.now,
    secrets,
    headers: { [FINE]: shapes.headers },
    apiKey,
    partner,
    tenant: tenant.id,
    owner: { kind: "custom", tenant: tenant.id, id: "owner", sequence: 4 },
    seen: { id: seen, sequence: 1 },
    ...await whoHasWhat(w, endpoints, heldEvents.map((event) => event.id)),
    types,
    receivers,
    application: app,
    outages: earlier,
    extras: withExtras,
    format10: inFormat10,
    format11: inFormat11,
    deadLetter: { id: letter, url: OPS, event: first!.id },
    bodies: Object.fromEntries(
      w.net.received.filter(({ url }) => url in endpoints)
        .map(({ id, body }) => [id, body.length > 1_000 ? "" : body]),
    ),
  };
}

/** Which endpoint has had which event, by the rows of the store itself. */
async function whoHasWhat(w: World, endpoints: Record<string, EndpointRow>, held: string[]) {
  const facts: Pick<Facts, "owed" | "held" | "had" | "retried"> = { owed: {}, held, had: {}, retried: [] };
  for (const { key: at, row } of await events(w.store)) {
    const id = row.id ?? `evt_${at}`, about = (await loadEvent(w.store, at))?.about ?? null;
    for (const [url, endpoint] of Object.entries(endpoints)) {
      if (row.at < endpoint.created_at || filtered({ ...row, about }, endpoint) !== null) continue;
      const { row: state } = await readState(w.store, endpoint.id, at);
      if (state?.status === "dead") continue;
      ((state?.succeeded ? facts.had : facts.owed)[url] ??= []).push(id);
      if (state?.status === "failed") facts.retried.push({ url, event: id, attempt: state.attempt + 1 });
    }
  }
  return facts;
}

/** Types in each form of store format 4: a wide name, a built-in one, a new keyword, chunks, exact numbers. */
async function openTypes(w: World, tenant: TenantRow): Promise<NonNullable<Facts["types"]>> {
  const object = { type: "object" }, large = manyFields(500);
  const types = [
    { name: "Orders/create:v2", schema: object, refused: 1 },
    { name: "message.sent", schema: object, refused: 1 },
    { name: "order.tagged", schema: { patternProperties: { "^tag_": object } }, refused: { tag_1: 1 } },
    { name: "order.large", schema: large.schema, example: large.example, refused: large.bad },
    { name: "order.exact", schema: object, example: readJson('{"id":12345678901234567890}'), refused: 1 },
  ];
  const facts = [];
  for (const { refused, ...type } of types) {
    const { row } = await w.done(w.first.system.eventTypes.put(tenant.id, type));
    facts.push({ tenant: tenant.id, name: type.name, sha256: digestOf(row), refused });
  }
  return facts;
}

async function keyOf(w: World, tenant: TenantRow): Promise<Facts["apiKey"]> {
  const pepper = new Uint8Array(32).fill(9);
  const { secret } = await w.done(
    createKey({ ...w.first.system, pepper, mode: "live" }, {
      name: "Snapshot",
      level: "tenant",
      tenant_id: tenant.id,
      permissions: ["webhooks:read"],
      expires_at: null,
    }, null),
  );
  return { text: secret, pepper: pepper.toBase64() };
}

/** Writes a dead letter: the job of a replay whose processing threw 13 times. */
async function giveUpOn(w: World, endpoint: EndpointRow, event: Appended): Promise<string> {
  const id = w.first.ids.next("deadLetter");
  const item = { event: event.key, id: event.id, type: event.type, attempt: 2, first: 2, replay: true };
  const job = { v: 1 as const, kind: "deliver" as const, endpoint: endpoint.id, items: [item], throws: 13 };
  await w.store.set(
    jobKeys.deadLetter(id),
    { id, job, error: "Error", created_at: w.time.now } satisfies DeadLetter,
  );
  return id;
}

if (import.meta.main) {
  const { rows, facts } = await makeSnapshot();
  const at = (name: string) => new URL(`./${facts.release}.${name}`, import.meta.url);
  await Deno.writeTextFile(at("jsonl"), rows);
  await Deno.writeTextFile(at("facts.json"), JSON.stringify(facts, null, 2) + "\n");
  console.log(`${facts.release}: ${rows.split("\n").length - 1} rows, ${rows.length} bytes`);
}
