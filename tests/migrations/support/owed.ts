/** What a snapshot still owed its receivers. */
import assert from "node:assert/strict";
import { updatePartner } from "../../../actors/accounts/tenants/tenancy.ts";
import type { EndpointId, Id, PartnerId } from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { parseSecret, signV1 } from "../../../lib/signing/signing.ts";
import { checkInvariants } from "../../support/invariants.ts";
import { attempts, deadLetters, endpoints, jobs, parked } from "../../support/rows.ts";
import type { Facts } from "../../support/snapshots/facts.ts";
import { answerAsReceivers } from "../../support/snapshots/opened.ts";
import { World } from "../../support/world.ts";
import type { Received } from "../../support/network.ts";

/** Runs a service on the snapshot, which must deliver each owed event once, signed under the secrets kept, and nothing else. */
export async function checkOwedIsDelivered(kv: Deno.Kv, facts: Facts): Promise<void> {
  const w = new World(kv, 1);
  w.time.now = facts.now;
  await w.isolate();
  const received: Record<string, string[]> = {};
  // These have tests of their own, in format_5/ and the later folders.
  const apart = new Set(facts.receivers?.flatMap(({ url, token }) => [url, token?.url]));
  for (const url of Object.keys(facts.application?.owed ?? {})) apart.add(url);
  if (facts.outages) apart.add(facts.outages.catchingUp.url);
  answerAsReceivers(w, facts);
  const take = () => {
    for (const request of w.net.received.splice(0).filter(({ url }) => !apart.has(url))) {
      looksAsOwed(request, facts);
      (received[request.url] ??= []).push(request.id);
    }
  };
  await w.advance(5 * MINUTE_MS);
  take();
  const held = new Set(facts.held), isHeld = (id: string) => held.has(id);
  const wanted = mapped(facts.owed, (ids) => ids.filter((id) => !isHeld(id)));
  assert.deepEqual(sorted(received), sorted(wanted));
  assert.equal((await parked(w)).length, facts.held.length);

  await w.done(updatePartner(w.first.system, facts.partner as PartnerId, { status: "active" }, null));
  await w.done(w.first.system.deliveries.unpark(facts.partner as PartnerId));
  await w.advance(SECOND_MS);
  take();
  assert.deepEqual(sorted(received), sorted(facts.owed), "parked deliveries, each once");

  const { id, url, event } = facts.deadLetter;
  assert.notEqual(await w.done(w.first.system.deliveries.redrive(id as Id<"deadLetter">)), null);
  await w.advance(SECOND_MS);
  take();
  received[url]!.splice(received[url]!.lastIndexOf(event), 1);
  assert.deepEqual(sorted(received), sorted(facts.owed), "what was given up on, once");

  const ofUrl = new Map((await endpoints(w)).map((row) => [row.value.url, row.key[1] as EndpointId]));
  for (const { url, event, attempt } of facts.retried) {
    const its = (await attempts(w, ofUrl.get(url)!)).filter((row) => row.event_id === event);
    assert.equal(
      its.find((row) => row.attempt === attempt)?.status,
      "succeeded",
      `attempt ${attempt} of ${event}`,
    );
  }
  const hoursAway = [facts.outages?.keepsSchedule.id, facts.outages?.catchingUp.id];
  const left = (await jobs(w)).filter(({ job }) =>
    job.kind !== "deliver" || !hoursAway.includes(job.endpoint)
  );
  assert.deepEqual([left, await parked(w), await deadLetters(w)], [[], [], []]);
  assert.deepEqual(w.first.failures, []);
  await checkInvariants(w);
}

function looksAsOwed(request: Received, facts: Facts): void {
  const { url, id, timestamp, body } = request;
  if (facts.bodies[id]) assert.equal(body, facts.bodies[id], "O3: the bytes of the first attempt");
  assert.equal(JSON.parse(body).id, id);
  const wanted = facts.secrets[url]!.map((secret) =>
    signV1(parseSecret(secret)!, id, timestamp, new TextEncoder().encode(body))
  );
  assert.deepEqual(request.signature.split(" ").filter((part) => part.startsWith("v1,")), wanted);
  for (const [name, value] of Object.entries(facts.headers[url] ?? {})) {
    assert.equal(request.headers[name], value);
  }
}

const mapped = <A, B>(of: Record<string, A>, change: (value: A) => B): Record<string, B> =>
  Object.fromEntries(Object.entries(of).map(([name, value]) => [name, change(value)]));

/** The order in which deliveries arrive is nobody's promise. */
const sorted = (of: Record<string, string[]>): [string, string[]][] =>
  Object.entries(of).filter(([, ids]) => ids.length > 0).map((
    [url, ids],
  ): [string, string[]] => [url, ids.toSorted()])
    .sort(([a], [b]) => a < b ? -1 : 1);
