/** What a key reaches: the rule of each level, over every combination. */
import assert from "node:assert/strict";
import { BASE_PERMISSIONS } from "../../../actors/accounts/model/permissions.ts";
import type { IdentityId, TenantId } from "../../../lib/ids.ts";
import { realIds } from "../../../lib/runtime/ports.ts";
import { type KeyLevel, type KeyRow, permission } from "../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import {
  holds,
  isOfPortal,
  reachesEndpoint,
  reachesEvent,
  reachesKey,
  reachesTenant,
  readsAnswers,
  scopeOf,
  wider,
} from "../../../actors/accounts/model/reach.ts";
import { covers, keyRow, PARTNERS, TENANTS, WIDE_KEYS } from "../../support/callers.ts";

const ALL = permission.options;
const I = ["idn_1", "idn_2"] as IdentityId[];
const LEVELS: KeyLevel[] = ["platform", "partner", "tenant", "identity"];

/** Every key there may be. An identity-level key names its tenant, too. */
const KEYS: KeyRow[] = [
  ...WIDE_KEYS,
  ...TENANTS.flatMap(({ id }) => I.map((identity_id) => keyRow("identity", { tenant_id: id, identity_id }))),
];

Deno.test("reach: levels are ordered platform, partner, tenant, identity", () => {
  for (const [i, a] of LEVELS.entries()) {
    for (const [j, b] of LEVELS.entries()) assert.equal(wider(a, b), i < j, `${a} ${b}`);
  }
});

Deno.test("reach: a base permission is held when it is listed, and webhooks:read with webhooks:manage; nothing else is implied", () => {
  for (const held of BASE_PERMISSIONS) {
    for (const needed of BASE_PERMISSIONS) {
      const implied = held === "webhooks:manage" && needed === "webhooks:read";
      assert.equal(holds({ permissions: [held] }, needed), held === needed || implied, `${held} ${needed}`);
    }
  }
  assert.equal(holds({ permissions: [] }, "webhooks:read"), false);
  assert.equal(holds({ permissions: ALL }, "platform:ops"), true);
});

Deno.test("reach: what receivers answered is for keys that may read all events of a tenant", () => {
  for (const level of LEVELS) {
    for (const held of ALL) {
      const reads = level !== "identity" && held === "events:read";
      assert.equal(readsAnswers({ level, permissions: [held] }), reads, `${level} ${held}`);
    }
  }
});

Deno.test("reach: tenants, by each level", () => {
  for (const k of KEYS) {
    for (const tenant of TENANTS) {
      assert.equal(reachesTenant(k, tenant), covers(k, tenant), `${k.level} ${tenant.id}`);
    }
  }
  // A key row that lost its partner reaches no tenant without one.
  assert.equal(reachesTenant(keyRow("partner"), TENANTS[2]!), false);
});

Deno.test("reach: endpoints of a tenant, a partner and the platform, by each level", () => {
  const of = (ids: Partial<EndpointRow>) => ({ tenant_id: null, partner_id: null, ...ids }) as EndpointRow;
  for (const k of KEYS) {
    for (const tenant of TENANTS) {
      const its = of({ tenant_id: tenant.id });
      assert.equal(reachesEndpoint(k, its, tenant), covers(k, tenant));
      assert.equal(reachesEndpoint(k, its, null), k.level === "platform", "its tenant is gone");
    }
    for (const partner_id of PARTNERS) {
      const wanted = k.level === "platform" || k.level === "partner" && k.partner_id === partner_id;
      assert.equal(reachesEndpoint(k, of({ partner_id }), null), wanted);
    }
    assert.equal(reachesEndpoint(k, of({}), null), k.level === "platform", "the platform's");
  }
  const reached = of({ tenant_id: TENANTS[0]!.id, partner_id: PARTNERS[1]! });
  assert.equal(reachesEndpoint(keyRow("partner", { partner_id: PARTNERS[1]! }), reached, TENANTS[0]!), false);
  assert.equal(reachesEndpoint(keyRow("partner"), of({}), null), false, "no partner is not the platform");
});

Deno.test("reach: events, by each level", () => {
  for (const k of KEYS) {
    for (const tenant of [null, ...TENANTS]) {
      for (const partner of tenant === null ? [null, ...PARTNERS] : [tenant.partner_id]) {
        for (const identity of [null, ...I]) {
          const wanted = {
            platform: true,
            partner: partner !== null && partner === k.partner_id,
            tenant: tenant !== null && tenant.id === k.tenant_id,
            identity: tenant !== null && tenant.id === k.tenant_id && identity !== null &&
              identity === k.identity_id,
          }[k.level];
          const event = { tenant: tenant?.id ?? null, partner, identity };
          assert.equal(reachesEvent(k, event), wanted, JSON.stringify([k, event]));
        }
      }
    }
  }
  const nobodys = { tenant: null, partner: null, identity: null };
  assert.equal(reachesEvent(keyRow("partner"), nobodys), false);
  assert.equal(reachesEvent(keyRow("tenant"), nobodys), false, "no tenant is no reach");
  const ofTenant = { tenant: TENANTS[0]!.id, partner: null, identity: null };
  assert.equal(reachesEvent(keyRow("identity", { tenant_id: TENANTS[0]!.id }), ofTenant), false);
});

Deno.test("reach: keys that are no wider and within the tenants reached; an identity reaches its own keys alone", () => {
  for (const k of KEYS) {
    for (const other of KEYS) {
      const tenant = TENANTS.find(({ id }) => id === other.tenant_id) ?? null;
      const narrower = LEVELS.indexOf(other.level) >= LEVELS.indexOf(k.level);
      const within = other.level === "platform"
        ? false
        : other.level === "partner"
        ? k.level === "partner" && other.partner_id === k.partner_id
        : covers(k, tenant!) && (k.level !== "identity" || other.identity_id === k.identity_id);
      const wanted = k.level === "platform" || narrower && within;
      assert.equal(reachesKey(k, other, tenant), wanted, JSON.stringify([k, other]));
    }
    // A row of a narrower key that names a partner beside its tenant opens nothing wider.
    const odd = { ...k, partner_id: PARTNERS[0]! }, wide = keyRow("partner", { partner_id: PARTNERS[0]! });
    if (k.level === "tenant" || k.level === "identity") assert.equal(reachesKey(odd, wide, null), false);
    const orphan = keyRow("tenant", { tenant_id: "ten_9" as TenantId });
    assert.equal(reachesKey(k, orphan, null), k.level === "platform", "its tenant is gone");
  }
});

Deno.test("reach: the scope of a key is its own, and an identity's is its tenant's", () => {
  const wanted = (k: KeyRow) =>
    k.level === "platform"
      ? { level: "platform" }
      : k.level === "partner"
      ? { level: "partner", partner: k.partner_id }
      : { level: "tenant", tenant: k.tenant_id };
  for (const k of KEYS) assert.deepEqual(scopeOf(k), wanted(k));
});

Deno.test("reach: only a portal link's id stands for a portal's visitor", () => {
  assert.equal(isOfPortal({ id: realIds().next("portalLink") }), true);
  assert.equal(isOfPortal({ id: realIds().next("key") }), false);
});
