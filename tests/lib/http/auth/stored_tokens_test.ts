/** What an endpoint's OAuth2 token and its backoff outlive, and what ends them. */
import assert from "node:assert/strict";
import { deleteEndpoint, updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { rotateMaster } from "../../../../actors/accounts/secrets/rotate_master.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import { realRandom } from "../../../../lib/runtime/ports.ts";
import { makeSealer } from "../../../../lib/runtime/seal.ts";
import { endOf, TOKEN_STATE_KEPT_MS } from "../../../../lib/store/ends.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { type World, world } from "../../../support/world.ts";
import { CLIENT, HOOK, reply, token, TOKEN_URL, withOAuth2 } from "./support.ts";

const NO_RETRY = { retry_schedule: [86_400], catch_up: false };
const stored = (w: World, id: EndpointId): Promise<Deno.KvEntryMaybe<unknown>> =>
  w.store.get(endpointKeys.token(id));

/** The new instance's monotonic clock has another origin, as in a new process. */
async function restart(w: World, downMs = 0): Promise<void> {
  w.isolates.at(-1)!.crash();
  await w.jump(downMs);
  const origin = w.time.now;
  await w.isolate({ workedMs: () => -origin });
}

Deno.test("stored tokens: a token survives restarts until it expires, and its method for longer", () =>
  world(async (w) => {
    const e = await withOAuth2(w);
    w.net.at(TOKEN_URL, ({ headers }, n) => headers.authorization ? 401 : token(n));
    await e.send();
    for (const downMs of [0, 3_000_000, 600_000, 1_000]) {
      await restart(w, downMs);
      await e.send();
    }
    assert.deepEqual([e.fetches(), e.tokens()], [3, ["t2", "t2", "t2", "t3", "t3"]]);
  }));

Deno.test("stored tokens: the token server's Retry-After survives a restart", () =>
  world(async (w) => {
    const e = await withOAuth2(w, NO_RETRY);
    w.net.at(TOKEN_URL, (_, n) => n === 1 ? reply(429, "", "60") : token(n));
    await e.send();
    await restart(w, 30_000);
    await e.send();
    assert.deepEqual([e.fetches(), (await e.attempts()).length], [1, 1]);
    await w.advance(35_000);
    assert.deepEqual(e.tokens(), ["t2"]);
  }));

Deno.test("stored tokens: the pause between renewals survives a restart, and the token stays secret", () =>
  world(async (w) => {
    const e = await withOAuth2(w, NO_RETRY);
    w.net.at(TOKEN_URL, reply(200, { access_token: "the-token!" }));
    w.net.at(HOOK, (_, n) => reply(403, n > 2 ? "No role in the-token!" : ""));
    await e.send();
    await restart(w);
    await e.send();
    assert.equal(e.fetches(), 2);
    const { exchanges } = w.isolates[1]!.system, row = await stored(w, e.id);
    const kept = await Promise.all((await e.attempts()).map((attempt) => exchanges.of(e.id, attempt)));
    assert.deepEqual(kept.map((exchange) => exchange!.answer!.body).sort(), ["", "No role in ***"]);
    assert.doesNotMatch(JSON.stringify(row.value), /the-token!/);
    assert.equal(await endOf(row, w.store, 0), w.now() + TOKEN_STATE_KEPT_MS);
  }));

Deno.test("stored tokens: the row ends with its credentials, its endpoint and its master key", () =>
  world(async (w) => {
    const { system } = w.first;
    const sealer = makeSealer(new Uint8Array(32).fill(1), new Uint8Array(32).fill(2), realRandom);
    const changes: [change: (id: EndpointId) => Promise<unknown>, stays: boolean][] = [
      [(id) => updateEndpoint(system, id, { description: "other" }, null), true],
      [(id) => updateEndpoint(system, id, { auth: CLIENT }, null), false],
      [(id) => deleteEndpoint(system, id, null), false],
      [() => rotateMaster({ ...system, sealer }), false],
    ];
    for (const [change, stays] of changes) {
      const e = await withOAuth2(w);
      await e.send();
      await w.done(change(e.id));
      assert.equal((await stored(w, e.id)).value !== null, stays, String(change));
    }
  }));

Deno.test("stored tokens: a token that arrives after its endpoint's deletion is not stored", () =>
  world(async (w) => {
    const e = await withOAuth2(w);
    w.net.at(TOKEN_URL, () => w.later(1_000, 0).then(() => token(1)));
    await e.send();
    await w.done(deleteEndpoint(w.first.system, e.id, null));
    await w.advance(2_000);
    assert.deepEqual([e.fetches(), (await stored(w, e.id)).value], [1, null]);
  }));

Deno.test("stored tokens: the token of earlier credentials is not used", () =>
  world(async (w) => {
    const e = await withOAuth2(w);
    await e.send();
    const { key, value } = await stored(w, e.id);
    await w.done(updateEndpoint(w.first.system, e.id, { auth: { ...CLIENT, client_id: "other" } }, null));
    await w.store.set(key, value);
    await e.send();
    assert.deepEqual(e.tokens(), ["t1", "t2"]);
  }));

Deno.test("D4: a stored token that cannot be read fails no attempt", () =>
  world(async (w) => {
    const e = await withOAuth2(w);
    w.expected.add("token");
    w.first.kv.beforeRead = ([family]) => {
      if (family === endpointKeys.token(e.id)[0]) throw new Error("the store is away");
    };
    await e.send();
    assert.deepEqual((await e.attempts()).map(({ status }) => status), ["succeeded"]);
    assert.deepEqual(w.first.failures.map(({ what }) => what), ["token"]);
  }));
