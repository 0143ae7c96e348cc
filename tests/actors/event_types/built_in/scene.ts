/**
 * What an event is caused in: the whole service with a partner's tenant, an identity, and endpoints that receive
 * everything. Routes, store and deliveries are the real ones. Time and ids are fixed, so that an event has the
 * same bytes each time.
 */
import assert from "node:assert/strict";
import { OPT_IN_EVENTS } from "../../../../lib/events/match.ts";
import { type Ids, makeIds } from "../../../../lib/ids.ts";
import { makeTelemetry } from "../../../../lib/runtime/telemetry.ts";
import { callsOf, type Json, serve } from "../../../routes/api/support.ts";
import { HASH_KEY } from "../../../support/isolate.ts";
import { seeded } from "../../../support/manual_time.ts";
import { type World, world } from "../../../support/world.ts";

export interface Scene {
  w: World;
  tenant: string;
  /** Of the identity whose address is `NOOR`. */
  identity: string;
  /** The path of that identity. */
  mailbox: string;
  /** Calls the API some time after the last call. Ends when all deliveries it caused are made. */
  call(method: string, path: string, body?: unknown, headers?: Record<string, string>): Promise<Json>;
}

/** Causes an event, with all that has to happen before. */
export type Cause = (s: Scene) => Promise<unknown>;
/** For each type of event, the ways to cause it that give it other fields or values. */
export type Causes = Record<string, Record<string, Cause>>;

export const NOOR = "noor@werkbank.example";
const EVERYTHING = "https://everything.example.com/in", OF_PARTNER = "https://partner.example.com/in";
/** Not a whole second, so that times on the wire show their milliseconds. */
const BETWEEN_CALLS_MS = 1_234;

/**
 * The last event of a type that `cause` made the service send: its body.
 * @param then goes on in the same scene, with that event.
 */
export async function sentBy(
  type: string,
  cause: Cause,
  then?: (s: Scene, event: Json) => Promise<unknown>,
): Promise<string> {
  let sent = "";
  await world(async (w) => {
    const { system } = w.first;
    const { log, metrics } = makeTelemetry({ level: "error", now: w.now, write: () => {} });
    const served = serve(system, { hashKey: HASH_KEY, keyPepper: new Uint8Array(32), log, metrics });
    const api = callsOf({ ...served, kv: w.store });
    const { secret: key } = await api.key();
    const call: Scene["call"] = async (method, path, body, headers = {}) => {
      await w.jump(BETWEEN_CALLS_MS);
      const answer = await api.call(method, path, { key, headers, ...body !== undefined && { body } });
      assert.ok(answer.status < 300, `${method} ${path}: ${answer.text}`);
      await w.settle();
      return answer.body;
    };
    const partner = await w.partner(), { id: tenant } = await w.tenant(partner);
    await w.endpoint(null, EVERYTHING);
    await w.endpoint(partner, OF_PARTNER, { events: [OPT_IN_EVENTS.has(type) ? type : "*"] });
    const { identity } = await call("POST", `/v1/tenants/${tenant}/identities`, {
      display_name: "Noor Aziz",
      address: NOOR,
    });
    const scene = { w, tenant, identity: identity.id, mailbox: `/v1/identities/${identity.id}`, call };
    await cause(scene);
    const event = w.net.received.findLast(({ body }) => JSON.parse(body).type === type);
    assert.ok(event !== undefined, `${type} was not sent`);
    sent = event.body;
    const stored = await api.call("GET", `/v1/events/${event.id}`, { key });
    assert.equal(stored.text, sent, "O3: the stored envelope is the one that was sent");
    const shown = JSON.parse(sent);
    const told = w.net.to(OF_PARTNER).some(({ id }) => id === event.id);
    assert.equal(
      told,
      shown.tenant_id !== null && type !== "webhook.test",
      "J15: the tenant's partner is told",
    );
    await then?.(scene, shown);
  }, { ids: idsByTime });
  return sent;
}

/** Ids that follow from their kind and time. So one that is made more, or less, changes no other. */
function idsByTime(now: () => number): Ids {
  const makers = new Map<string, Ids>();
  const make = (): Ids => {
    let at = NaN, unit = seeded(0);
    return makeIds(now, () => {
      if (at !== now()) unit = seeded(at = now());
      return unit();
    });
  };
  const of = (kind: string) => makers.getOrInsertComputed(kind, make);
  return { ulid: () => of("").ulid(), next: (kind) => of(kind).next(kind) };
}
