/**
 * Every scope rule of the route table against every level of key, over a real store: what is
 * found, or which refusal comes.
 */
import assert from "node:assert/strict";
import { ApiError } from "../../../../lib/errors.ts";
import type { EndpointId, IdentityId, OwnedThing, TenantId } from "../../../../lib/ids.ts";
import type { KeyRow } from "../../../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { ownerKeys, type OwnerRef } from "../../../../lib/store/rows/owners.ts";
import { type PartnerRow, tenantKeys } from "../../../../lib/store/rows/tenants.ts";
import { resolveScope, surelyReaches } from "../../../../routes/server/scope.ts";
import type { ScopeRule } from "../../../../routes/server/table.ts";
import { covers, keyRow, KIND_OF, PARTNERS, TENANTS, WIDE_KEYS } from "../../../support/callers.ts";

const THINGS = Object.keys(KIND_OF) as OwnedThing[];
/** Two of each kind in each tenant. */
const OWNERS: OwnerRef[] = TENANTS.flatMap(({ id: tenant }) =>
  THINGS.flatMap((thing) =>
    [1, 2].map((n) => ({ kind: KIND_OF[thing], tenant, id: `${thing}-${n}-of-${tenant}` }))
  )
);
const ENDPOINTS = [
  ...TENANTS.map(({ id }) => ({ id: `whk_of_${id}`, tenant_id: id, partner_id: null })),
  ...PARTNERS.map((id) => ({ id: `whk_of_${id}`, tenant_id: null, partner_id: id })),
  { id: "whk_of_platform", tenant_id: null, partner_id: null },
] as EndpointRow[];

const KEYS: KeyRow[] = [
  ...WIDE_KEYS,
  ...TENANTS.map(({ id }) =>
    keyRow("identity", { tenant_id: id, identity_id: `identity-1-of-${id}` as IdentityId })
  ),
];

async function withStore(
  body: (ask: typeof asker extends (kv: Deno.Kv) => infer A ? A : never) => Promise<void>,
) {
  const kv = await Deno.openKv(":memory:");
  try {
    for (const tenant of TENANTS) await kv.set(tenantKeys.tenant(tenant.id), tenant);
    for (const id of PARTNERS) await kv.set(tenantKeys.partner(id), { id } as PartnerRow);
    for (const owner of OWNERS) await kv.set(ownerKeys.ownerOf(owner.id), owner);
    for (const endpoint of ENDPOINTS) await kv.set(endpointKeys.endpoint(endpoint.id), endpoint);
    await kv.set(ownerKeys.ownerOf("orphan"), { kind: "mailbox", tenant: "ten_9" as TenantId, id: "orphan" });
    await kv.set(endpointKeys.endpoint("whk_orphan" as EndpointId), { tenant_id: "ten_9", partner_id: null });
    await body(asker(kv));
  } finally {
    kv.close();
  }
}
/** What the rule makes of an id: the error's code, or what was found. */
const asker = (kv: Deno.Kv) => (rule: ScopeRule, id: string, k: KeyRow) =>
  resolveScope(kv, rule, { id }, k).catch((error) => {
    assert.ok(error instanceof ApiError, String(error));
    return error.code;
  });

Deno.test("scope: a tenant within reach is found and counted; out of reach is as if it were not there", () =>
  withStore(async (ask) => {
    for (const k of KEYS) {
      for (const tenant of TENANTS) {
        for (const identityKeys of [true, false]) {
          const wanted = !covers(k, tenant)
            ? "tenant_not_found"
            : k.level === "identity" && !identityKeys
            ? "scope_denied"
            : { context: { tenant }, tenant: tenant.id };
          assert.deepEqual(await ask({ by: "tenant", param: "id", identityKeys }, tenant.id, k), wanted);
        }
      }
      if (k.level === "tenant") {
        const own = await ask({ by: "tenant", param: "id", tenantKeys: false }, k.tenant_id!, k);
        assert.equal(own, "scope_denied");
      }
      assert.equal(
        await ask({ by: "tenant", param: "id", identityKeys: true }, "ten_9", k),
        "tenant_not_found",
      );
    }
  }));

Deno.test("scope: without a read it is sure of every tenant for the platform, of its own for a tenant's key, of none for a partner's", () => {
  for (const k of KEYS) {
    for (const tenant of TENANTS) {
      assert.equal(
        surelyReaches(k, tenant.id),
        covers(k, tenant) && k.level !== "partner",
        `${k.level} ${tenant.id}`,
      );
    }
  }
});

Deno.test("scope: an owner of the kind asked for, in a tenant within reach; an identity-level key reaches its own identity alone", () =>
  withStore(async (ask) => {
    for (const k of KEYS) {
      for (const thing of THINGS) {
        const rule: ScopeRule = { by: "owner", param: "id", thing };
        for (const owner of OWNERS) {
          const tenant = TENANTS.find(({ id }) => id === owner.tenant)!;
          const found = owner.kind === KIND_OF[thing] && covers(k, tenant) &&
            (k.level !== "identity" || owner.id === k.identity_id);
          const wanted = found ? { context: { tenant, owner }, tenant: tenant.id } : `${thing}_not_found`;
          assert.deepEqual(await ask(rule, owner.id, k), wanted, `${k.level} ${owner.id}`);
        }
        assert.equal(await ask(rule, "nobody", k), `${thing}_not_found`);
        assert.equal(await ask(rule, "orphan", k), `${thing}_not_found`, "its tenant is gone");
      }
    }
  }));

Deno.test("scope: an endpoint of a tenant, a partner or the platform", () =>
  withStore(async (ask) => {
    for (const k of KEYS) {
      for (const endpoint of ENDPOINTS) {
        const tenant = TENANTS.find(({ id }) => id === endpoint.tenant_id);
        const reached = k.level === "platform" || (tenant !== undefined
          ? covers(k, tenant)
          : k.level === "partner" && endpoint.partner_id === k.partner_id);
        for (const identityKeys of [true, false]) {
          const wanted = !reached
            ? "webhook_not_found"
            : k.level === "identity" && !identityKeys
            ? "scope_denied"
            : { context: { endpoint }, tenant: endpoint.tenant_id };
          assert.deepEqual(await ask({ by: "endpoint", param: "id", identityKeys }, endpoint.id, k), wanted);
        }
      }
      const gone = await ask({ by: "endpoint", param: "id", identityKeys: true }, "whk_orphan", k);
      if (k.level !== "platform") assert.equal(gone, "webhook_not_found", "its tenant is gone");
      assert.equal(await ask({ by: "endpoint", param: "id" }, "whk_none", k), "webhook_not_found");
    }
  }));

Deno.test("scope: a partner is the platform's and its own", () =>
  withStore(async (ask) => {
    for (const k of KEYS) {
      for (const id of PARTNERS) {
        const reached = k.level === "platform" || k.level === "partner" && k.partner_id === id;
        const wanted = reached ? { context: { partner: { id } }, tenant: null } : "partner_not_found";
        assert.deepEqual(await ask({ by: "partner", param: "id" }, id, k), wanted);
      }
      assert.equal(await ask({ by: "partner", param: "id" }, "ptn_9", k), "partner_not_found");
    }
    // A narrower key is no partner key, even if its row names its partner.
    const odd = keyRow("tenant", { tenant_id: TENANTS[0]!.id, partner_id: PARTNERS[0]! });
    assert.equal(await ask({ by: "partner", param: "id" }, PARTNERS[0]!, odd), "partner_not_found");
  }));

Deno.test("scope: platform routes are for platform keys; where nothing is named, requests count against the key's tenant", () =>
  withStore(async (ask) => {
    for (const k of KEYS) {
      const wanted = k.level === "platform" ? { context: {}, tenant: null } : "scope_denied";
      assert.deepEqual(await ask("platform", "", k), wanted);
      const rules: ScopeRule[] = ["any", { by: "caller" }, { by: "key", param: "id" }, {
        by: "event",
        param: "id",
      }];
      for (const rule of rules) {
        assert.deepEqual(await ask(rule, "x", k), { context: {}, tenant: k.tenant_id });
      }
    }
  }));

Deno.test("scope: a cached tenant is used only if it is named by its id and the key surely reaches it", async () => {
  using emptyStore = await Deno.openKv(":memory:");
  const tenant = TENANTS[0]!;
  const ask = (id: string, key: KeyRow) =>
    resolveScope(emptyStore, { by: "tenant", param: "id" }, { id }, key, () => Promise.resolve(tenant));
  assert.equal((await ask(tenant.id, keyRow("platform"))).tenant, tenant.id);
  await assert.rejects(ask("acme", keyRow("platform")), { code: "tenant_not_found" });
  await assert.rejects(ask(tenant.id, keyRow("tenant", { tenant_id: TENANTS[1]!.id })), {
    code: "tenant_not_found",
  });
});
