/**
 * From the moment an identity's deletion is accepted, nothing of its mail is sent, wherever a delivery waits.
 * Here its erasure does not run, unless a test says so.
 */
import assert from "node:assert/strict";
import { updatePartner } from "../../../actors/accounts/tenants/tenancy.ts";
import {
  type ErasureRequest,
  requestErasure,
  runDueRequests,
  startErasure,
} from "../../../actors/mail/erasure/requests.ts";
import { createIdentity } from "../../../actors/mail/mailbox/identity.ts";
import { receiveMessage } from "../../../actors/mail/mailbox/receive.ts";
import { takeFirstSteps } from "../../../routes/mail/requests.ts";
import type { IdentityId, PartnerId } from "../../../lib/ids.ts";
import type { DialResult } from "../../../lib/runtime/ports.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import { response } from "../../support/network.ts";
import { attempts, deadLetters, jobs, parked } from "../../support/rows.ts";
import { type Isolate, type IsolateOptions, type World, world } from "../../support/world.ts";
import { mail } from "./support.ts";
import { fullSizeTest } from "../../support/sizes.ts";

const URL = "https://hooks.example.com/in";
/** How long an instance may not know of what another one did. */
const LEARNED_MS = 50;
/** More than an endpoint that is down is tried with in a minute. */
const BACKLOG = 500;

interface Setting {
  w: World;
  owner: OwnerRef;
  endpoint: Awaited<ReturnType<World["endpoint"]>>;
  partner: PartnerId;
  receive(count: number, at?: Isolate): Promise<{ id: string; thread_id: string }[]>;
  erase(at: Isolate, request?: Partial<ErasureRequest>): Promise<OwnerRef>;
  /** Texts of mails that were sent since. */
  sent(): string[];
  /** How the deliveries of mails ended. */
  ends(): Promise<string[]>;
}

const withMailbox = (test: (s: Setting) => Promise<void>, options: IsolateOptions = {}) => () =>
  world(async (w) => {
    const partner = await w.partner(), tenant = await w.tenant(partner);
    const owner = { kind: "mailbox", tenant: tenant.id, id: w.first.ids.next("identity") } as OwnerRef;
    const run = (at: Isolate) => at.system.owners.run;
    await w.done(run(w.first)(owner, (tx) => createIdentity(tx, { display_name: "Noor" })));
    w.time.now++;
    const endpoint = await w.endpoint(tenant, URL, { events: ["message.received", "identity.deleted"] });
    await w.done(w.first.system.directory.refresh()); // what changes from now on is the erasure's doing
    let seen = 0;
    await test({
      w,
      owner,
      endpoint,
      partner,
      receive: (count, at = w.first) =>
        Promise.all(
          Array.from({ length: count }, async () =>
            (await run(at)(owner, (tx) => receiveMessage(tx, mail({ text: "canary" })))).state),
        ),
      async erase(at, more) {
        const request = { scope: "identity", identity_id: owner.id as IdentityId, reason: "closed" } as const;
        const job = await w.done(requestErasure(at.system, tenant, { ...request, ...more }, null));
        seen = w.net.received.length;
        return job;
      },
      sent: () =>
        w.net.received.slice(seen).map(({ body }) => body).filter((body) => body.includes("canary")),
      ends: async () =>
        (await attempts(w, endpoint.id)).filter(({ next_attempt_at, event_type }) =>
          next_attempt_at === null && event_type === "message.received"
        ).map(({ status, error }) => error ?? status),
    });
  }, options);

/** Until a test sets `beforeRead` anew, due rows stay where they are. */
function stopPump(w: World): void {
  w.expected.add("pump");
  w.first.kv.beforeRead = ([family]) => {
    if (family === "job") throw new Error("the pump reads nothing now");
  };
}

const dead = (count: number) => Array(count).fill("event_unavailable");

Deno.test(
  "deleted identity: its retries end dead with event_unavailable while the erasure is stuck, and identity.deleted arrives after it",
  withMailbox(async ({ w, receive, erase, sent, ends }) => {
    w.net.at(URL, 500);
    await receive(25);
    await w.settle();
    await erase(w.first);
    await w.advance(MINUTE_MS);
    assert.deepEqual(sent(), []);
    assert.deepEqual(await ends(), dead(25));
    assert.deepEqual(await jobs(w), []);
    w.net.at(URL, 200);
    await w.done(runDueRequests({ ...w.first.system, stopping: () => false }));
    assert.equal(JSON.parse(w.net.received.at(-1)!.body).type, "identity.deleted");
  }),
);

Deno.test(
  "deleted identity: a retry that is hours away ends at once, and another one of its row waits on",
  withMailbox(async ({ w, owner, receive, erase, sent, ends }) => {
    const { system } = w.first, other = { ...owner, id: w.first.ids.next("identity") };
    await w.done(system.owners.run(other, (tx) => createIdentity(tx, { display_name: "Ada" })));
    const answer = Promise.withResolvers<DialResult>();
    w.net.at(URL, answer.promise);
    const ofAda = system.owners.run(other, (tx) => receiveMessage(tx, mail({ text: "of Ada" })));
    await w.done(Promise.all([receive(1), ofAda]));
    await w.settle();
    assert.equal(w.net.open, 2);
    answer.resolve(response(429, "7200"));
    await w.settle();
    const waiting = async () =>
      (await jobs(w)).map(({ job }) => job.kind === "deliver" && job.items.map(({ type }) => type));
    assert.deepEqual(await waiting(), [["message.received", "message.received"]]);
    const job = await erase(w.first);
    await w.done(takeFirstSteps({ ...system, log: { warn: assert.fail } } as never, job));
    await w.advance(SECOND_MS);
    assert.deepEqual(await ends(), dead(1));
    assert.deepEqual((await waiting()).sort(), [["identity.deleted"], ["message.received"]]);
    w.net.at(URL, 200);
    await w.jump(3 * HOUR_MS);
    await w.advance(SECOND_MS);
    assert.deepEqual(await ends(), [...dead(1), "succeeded"]);
    assert.deepEqual(sent(), []);
  }),
);

fullSizeTest(
  "deleted identity: a large backlog for an endpoint that is down ends at once, not at the endpoint's pace",
  withMailbox(async ({ w, receive, erase, sent, ends }) => {
    w.net.at(URL, 500);
    await receive(BACKLOG);
    await w.advance(10 * SECOND_MS);
    const { system } = w.first, job = await erase(w.first);
    await w.done(takeFirstSteps({ ...system, log: { warn: assert.fail } } as never, job));
    await w.advance(2 * SECOND_MS);
    const ended = await ends();
    assert.equal(ended.length, BACKLOG);
    assert.deepEqual(new Set(ended), new Set(dead(1)));
    assert.deepEqual(sent(), []);
  }),
);

Deno.test(
  "deleted identity: a process that starts goes on with its erasure at once",
  withMailbox(async ({ w, receive, erase }) => {
    await receive(3);
    await w.settle();
    await erase(w.first);
    await w.isolate();
    await w.settle();
    assert.equal(JSON.parse(w.net.received.at(-1)!.body).type, "identity.deleted");
  }),
);

Deno.test(
  "deleted identity: its erasure goes on at once though the clock was ahead when it was asked for",
  withMailbox(async ({ w, receive, erase }) => {
    await receive(3);
    await w.settle();
    w.skewMs = HOUR_MS;
    await erase(w.first);
    w.skewMs = 0;
    await w.isolate();
    await w.settle();
    assert.equal(JSON.parse(w.net.received.at(-1)!.body).type, "identity.deleted");
  }),
);

Deno.test(
  "deleted identity: when a process dies during its erasure, the next one goes on within seconds",
  withMailbox(async ({ w, receive, erase }) => {
    await receive(3);
    await w.settle();
    await erase(w.first);
    const { first } = w;
    let commits = 0;
    first.kv.beforeCommit = (written) => {
      if (!written.some(([family, kind]) => family === "own" && kind === "job")) return;
      if (++commits === 2) first.crash(); // the first one claims the request
    };
    first.system.background.wake("jobs");
    await w.advance(SECOND_MS);
    assert.ok(first.crashed);
    await w.isolate();
    await w.advance(10 * SECOND_MS);
    assert.equal(JSON.parse(w.net.received.at(-1)!.body).type, "identity.deleted");
  }),
);

for (const where of ["here", "in another instance"]) {
  Deno.test(
    `deleted identity: deliveries that wait in memory ${where} are not sent`,
    withMailbox(async ({ w, receive, erase, sent, ends }) => {
      const other = await w.isolate();
      w.net.at(URL, () => w.later(SECOND_MS / 10, 200));
      const received = receive(20);
      await w.settle();
      assert.ok(w.first.system.flow.lanes.waiting > 10, "most of them wait in a lane");
      await erase(where === "here" ? w.first : other);
      await w.advance(LEARNED_MS);
      w.net.name("hooks.example.com", () => assert.fail("no attempt begins"));
      await w.advance(30 * SECOND_MS);
      await received;
      const underWay = w.net.received.length;
      assert.deepEqual(sent(), []);
      assert.deepEqual((await ends()).toSorted(), [
        ...dead(20 - underWay),
        ...Array(underWay).fill("succeeded"),
      ]);
    }, { maxPerEndpoint: 2 }),
  );
}

Deno.test(
  "deleted identity: an attempt whose name is being looked up is withdrawn",
  withMailbox(async ({ w, receive, erase, ends }) => {
    const address = Promise.withResolvers<{ a: string[]; aaaa: string[] }>();
    w.net.name("hooks.example.com", () => address.promise);
    const received = receive(1);
    await w.settle();
    await received;
    await erase(w.first);
    await w.advance(LEARNED_MS);
    address.resolve({ a: ["93.184.216.34"], aaaa: [] });
    await w.advance(SECOND_MS);
    assert.equal(w.net.received.length, 0);
    assert.deepEqual(await ends(), dead(1));
  }),
);

Deno.test(
  "deleted identity: once the request is answered, its own instance sends nothing, not even for 50 ms",
  withMailbox(async ({ w, receive, erase, sent }) => {
    const address = Promise.withResolvers<{ a: string[]; aaaa: string[] }>();
    w.net.name("hooks.example.com", () => address.promise);
    await receive(1);
    await w.settle();
    const job = await erase(w.first);
    const { system } = w.first, stuck = { run: () => Promise.reject(new Error("the erasure is stuck")) };
    await w.done(takeFirstSteps({ ...system, owners: stuck, log: { warn() {} } } as never, job));
    address.resolve({ a: ["93.184.216.34"], aaaa: [] });
    await w.settle();
    assert.deepEqual(sent(), []);
  }),
);

Deno.test(
  "deleted identity: events that wait for the pump are fanned out to nobody's receiver",
  withMailbox(async ({ w, receive, erase, ends }) => {
    stopPump(w);
    await receive(3);
    await erase(w.first);
    w.first.kv.beforeRead = null;
    await w.advance(MINUTE_MS);
    assert.equal(w.net.received.length, 0);
    assert.deepEqual(await ends(), dead(3));
  }, { hotHandOff: false }),
);

Deno.test(
  "deleted identity: parked deliveries end dead while their partner is suspended",
  withMailbox(async ({ w, partner, receive, erase, ends }) => {
    await w.done(updatePartner(w.first.system, partner, { status: "suspended" }, null));
    await receive(3);
    await w.settle();
    assert.equal((await parked(w)).length, 3);
    await erase(w.first);
    w.first.system.background.wake("deleted");
    await w.advance(SECOND_MS);
    assert.deepEqual(await ends(), dead(3));
    assert.deepEqual(await parked(w), []);
  }),
);

Deno.test(
  "deleted identity: parked deliveries end dead once their partner is active again",
  withMailbox(async ({ w, partner, receive, erase, sent, ends }) => {
    const become = (status: "active" | "suspended") =>
      w.done(updatePartner(w.first.system, partner, { status }, null));
    await become("suspended");
    await receive(3);
    await w.settle();
    assert.equal((await parked(w)).length, 3);
    await erase(w.first);
    await become("active");
    await w.done(w.first.system.deliveries.unpark(partner));
    await w.advance(SECOND_MS);
    assert.deepEqual(sent(), []);
    assert.deepEqual(await ends(), dead(3));
  }),
);

Deno.test(
  "deleted identity: its events are not replayed, and a replay that was queued before ends dead",
  withMailbox(async ({ w, endpoint, receive, erase, sent, ends }) => {
    await receive(3);
    await w.advance(MINUTE_MS);
    const replay = () => w.first.system.resender.replay(endpoint.id, { since: 0, until: w.now() });
    stopPump(w);
    assert.deepEqual(await w.done(replay()), { queued: 3 });
    await erase(w.first);
    assert.deepEqual(await w.done(replay()), { queued: 0 });
    w.first.kv.beforeRead = null;
    await w.advance(MINUTE_MS);
    assert.deepEqual(sent(), []);
    assert.deepEqual((await ends()).toSorted(), [...dead(3), ...Array(3).fill("succeeded")]);
  }),
);

Deno.test(
  "deleted identity: of one that an earlier release deleted, nothing is sent once its erasure goes on here",
  withMailbox(async ({ w, owner, receive, sent, ends }) => {
    w.net.at(URL, () => w.later(SECOND_MS / 10, 200));
    const received = receive(10);
    await w.settle();
    await received;
    const { system } = w.first,
      id = w.first.ids.next("erasure"),
      at = ownerKeys.ownerState(owner, "identity");
    await w.done(system.owners.run(owner, async (tx) => {
      tx.set(at, { ...await tx.get<object>(at), status: "deleting", erasure_request_id: id });
    }));
    const identity = owner.id as IdentityId, { tenant } = owner;
    await w.done(startErasure(system.owners, { id, tenant, scope: "identity", identity, reason: "closed" }));
    let asked = 0;
    await w.done(runDueRequests({ ...system, stopping: () => asked++ > 0 })); // it takes no step
    await w.advance(LEARNED_MS);
    w.net.name("hooks.example.com", () => assert.fail("no attempt begins"));
    await w.advance(30 * SECOND_MS);
    const underWay = w.net.received.length;
    assert.ok(underWay < 10 && sent().length === underWay);
    assert.deepEqual((await ends()).toSorted(), [
      ...dead(10 - underWay),
      ...Array(underWay).fill("succeeded"),
    ]);
  }, { maxPerEndpoint: 1 }),
);

for (const scope of ["message", "thread"] as const) {
  Deno.test(
    `erased: deliveries that wait in memory are not sent once the erasure of a ${scope} is complete`,
    withMailbox(async ({ w, receive, erase, sent }) => {
      w.net.at(URL, () => w.later(SECOND_MS / 10, 200));
      const received = receive(5);
      await w.settle();
      const last = (await received).at(-1)!;
      await erase(
        w.first,
        scope === "message"
          ? { scope, message_id: last.id as never }
          : { scope, thread_id: last.thread_id as never },
      );
      await w.done(runDueRequests({ ...w.first.system, stopping: () => false }));
      await w.advance(MINUTE_MS);
      assert.equal(sent().length, 3, "the others are");
      assert.equal(sent().some((body) => body.includes(last.id)), false);
    }, { maxPerEndpoint: 1 }),
  );
}

Deno.test(
  "deleted identity: events of other owners are sent without a look at what was erased",
  withMailbox(async ({ w, erase }) => {
    const tenant = await w.tenant(), read: unknown[] = [];
    await w.endpoint(tenant, "https://other.example.com/in");
    w.net.at("https://other.example.com/in", () => w.later(SECOND_MS / 10, 200));
    const appended = w.append(tenant, 5);
    await w.settle();
    await appended;
    w.first.kv.beforeRead = ([family]) => void read.push(family);
    await erase(w.first);
    read.length = 0;
    await w.advance(SECOND_MS);
    assert.equal(w.net.to("https://other.example.com/in").length, 5);
    assert.deepEqual(read.filter((family) => family === "ev" || family === "ev_deleted"), []);
    assert.deepEqual(await deadLetters(w), []);
  }, { maxPerEndpoint: 1 }),
);
