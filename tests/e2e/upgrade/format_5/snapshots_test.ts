/** The endpoints of store format 5 in each snapshot that has them: their history is read, and their settings are obeyed. */
import assert from "node:assert/strict";
import { createPrivateKey, X509Certificate } from "node:crypto";
import type { EndpointId, TenantId } from "../../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import type { DialRequest } from "../../../../lib/runtime/ports.ts";
import { tenantKeys, type TenantRow } from "../../../../lib/store/rows/tenants.ts";
import { checkInvariants } from "../../../support/invariants.ts";
import { attempts, endpointRow } from "../../../support/rows.ts";
import { attemptFacts, type ReceiverFacts } from "../../../support/snapshots/facts.ts";
import { answerAsReceivers, opened, releasesFrom } from "../../../support/snapshots/opened.ts";
import { World } from "../../../support/world.ts";
import { sampleOf } from "../../../support/sizes.ts";

/** Every request as the dialer got it. Call it before the world has an isolate. */
function recordDials(w: World): DialRequest[] {
  const dials: DialRequest[] = [], dialerOf = w.net.dialer.bind(w.net);
  w.net.dialer = (from, timers) => {
    const dialer = dialerOf(from, timers);
    return { ...dialer, dial: (request) => (dials.push(request), dialer.dial(request)) };
  };
  return dials;
}

async function send(w: World, { tenant }: ReceiverFacts, data: object): Promise<string> {
  const { value } = await w.store.get<TenantRow>(tenantKeys.tenant(tenant as TenantId));
  return (await w.done(w.append(value!, [{ data }])))[0]!.id;
}

const attemptsOf = async (w: World, { id }: ReceiverFacts, event: string) =>
  (await attempts(w, id as EndpointId)).filter(({ event_id }) => event_id === event);

function checkDial({ headers, tls, timeoutMs }: DialRequest, facts: ReceiverFacts): void {
  for (const [name, value] of Object.entries(facts.headers ?? {})) assert.equal(headers[name], value);
  assert.equal(timeoutMs, facts.timeoutMs ?? 15 * SECOND_MS);
  assert.deepEqual([tls?.certificate?.trim(), tls?.ca?.trim()], [
    facts.tls?.certificate.trim(),
    facts.tls?.ca.trim(),
  ]);
  if (tls) assert.ok(new X509Certificate(tls.certificate!).checkPrivateKey(createPrivateKey(tls.key!)));
}

/** @param fresh an event that came after the upgrade */
async function checkDeliveries(w: World, facts: ReceiverFacts, fresh: string): Promise<void> {
  const sent = w.net.to(facts.url), { notBefore = 0, gapMs } = facts;
  assert.deepEqual(sent.map(({ id }) => id).sort(), [...Object.keys(facts.owed), fresh].sort());
  for (const { id, body, at } of sent) {
    if (id === fresh) assert.ok(body.includes(facts.bodyHas ?? fresh), body);
    else assert.equal(body, facts.owed[id], "O3");
    if (id !== fresh || gapMs || facts.holdsNewEvents) {
      assert.ok(at >= notBefore, `${notBefore - at} ms early`);
    }
    assert.equal((await attemptsOf(w, facts, id)).at(-1)!.status, "succeeded");
  }
}

async function checkTokenRequest(w: World, { id, token }: ReceiverFacts): Promise<void> {
  if (!token) return;
  // A snapshot may hold a token that is still valid, but a test always fetches one.
  await w.done(w.first.system.deliveries.test(id as EndpointId));
  const asked = w.net.to(token.url)[0]!;
  assert.equal(asked.headers.authorization, token.authorization);
  assert.deepEqual(Object.fromEntries(new URLSearchParams(asked.body)), token.form);
}

async function checkSchedule(w: World, facts: ReceiverFacts, schedule: number[]): Promise<void> {
  w.net.at(facts.url, 500);
  const event = await send(w, facts, {});
  await w.advance(3 * MINUTE_MS);
  const rows = await attemptsOf(w, facts, event);
  assert.deepEqual(rows.map(({ status }) => status), [...schedule.map(() => "failed"), "dead"]);
  for (const [i, seconds] of schedule.entries()) {
    const waited = (rows[i]!.next_attempt_at! - rows[i]!.created_at) / SECOND_MS;
    assert.ok(Math.abs(waited - seconds) <= Math.ceil(seconds / 10), `${waited} s`);
  }
}

for (const release of sampleOf(releasesFrom("0.7.0"))) {
  Deno.test(`upgrade from ${release}: endpoints keep their history, credentials, limits and code`, (t) =>
    opened(release, async (kv, facts) => {
      const w = new World(kv, 1), dials = recordDials(w), receivers = facts.receivers!;
      w.time.now = facts.now;
      answerAsReceivers(w, facts);
      await w.isolate();
      const history = receivers.flatMap(({ attempts }) => attempts);
      assert.ok(history.some(({ status }) => status === "skipped"));
      assert.ok(history.some(({ cause }) => cause) && history.some((one) => one.failed_addresses.length > 0));
      const fresh: string[] = [];
      for (const receiver of receivers) {
        const id = receiver.id as EndpointId;
        assert.deepEqual((await attempts(w, id)).map(attemptFacts), receiver.attempts, receiver.name);
        assert.equal((await endpointRow(w, id)).integration, receiver.integration);
        fresh.push(await send(w, receiver, { n: 2 }));
      }
      await w.advance(3 * MINUTE_MS);

      for (const [i, receiver] of receivers.entries()) {
        await t.step(receiver.name, async () => {
          await checkDeliveries(w, receiver, fresh[i]!);
          for (const dial of dials) if (dial.url.href === receiver.url) checkDial(dial, receiver);
          await checkTokenRequest(w, receiver);
          if (receiver.schedule) await checkSchedule(w, receiver, receiver.schedule);
          if (!receiver.skips) return;
          const rows = await attemptsOf(w, receiver, await send(w, receiver, receiver.skips));
          assert.deepEqual(rows.map(({ status }) => status), ["skipped"]);
        });
      }
      assert.deepEqual(w.first.failures, []);
      await checkInvariants(w);
    }));
}
