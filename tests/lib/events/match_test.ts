/**
 * S1: which endpoints receive an event, over every combination. The rules are written here a second time, and
 * `lib/events/match.ts` must agree.
 */
import assert from "node:assert/strict";
import type { EndpointId, IdentityId, PartnerId, TenantId } from "../../../lib/ids.ts";
import {
  filtered,
  inScope,
  isExternal,
  type MatchEndpoint,
  type MatchEvent,
  mismatch,
  MISMATCHES,
  subscribesTo,
  takes,
} from "../../../lib/events/match.ts";

const TENANTS = ["ten_1", "ten_2"] as TenantId[], PARTNERS = ["ptn_1", "ptn_2"] as PartnerId[];
const IDENTITIES = ["idn_1", "idn_2"] as IdentityId[],
  ME = "whk_me" as EndpointId,
  OTHER = "whk_other" as EndpointId;

/** Every event there may be: of a tenant with or without a partner, or of the platform. */
function* events(): Generator<MatchEvent> {
  for (const tenant of [null, ...TENANTS]) {
    for (const partner of [null, ...PARTNERS]) {
      for (const identity of [null, ...IDENTITIES]) {
        for (const type of ["message.received", "domain.created", "webhook.test"]) {
          yield { type, tenant, partner, identity, about: null };
        }
      }
      for (const about of [ME, OTHER]) {
        yield { type: "webhook.disabled", tenant, partner, identity: null, about };
        yield { type: "endpoint.failing", tenant, partner, identity: null, about };
      }
    }
  }
}

function* endpoints(): Generator<MatchEndpoint> {
  const scopes = [
    { tenant_id: null, partner_id: null },
    ...TENANTS.map((tenant_id) => ({ tenant_id, partner_id: null })),
    ...PARTNERS.map((partner_id) => ({ tenant_id: null, partner_id })),
  ];
  const types = [
    ["*"],
    ["message.received"],
    ["domain.created", "webhook.disabled"],
    ["webhook.test"],
    ["message.*", "endpoint.failing"],
    ["web.*", "webhook.disabled.*"],
    [],
  ];
  for (const scope of scopes) {
    for (const events of types) {
      for (const identity_ids of [null, [], [IDENTITIES[0]!], IDENTITIES]) {
        for (const enabled of [true, false]) {
          for (const deleted_at of [null, 0, 5]) {
            yield { id: ME, ...scope, events, identity_ids, enabled, deleted_at };
          }
        }
      }
    }
  }
}

/**
 * Whether the event is in the endpoint's scope. Of `webhook.disabled` only the platform and the partner hear.
 */
function sees(event: MatchEvent, to: MatchEndpoint): boolean {
  const platform = to.tenant_id === null && to.partner_id === null;
  if (platform) return true;
  if (event.type === "webhook.disabled") {
    return to.tenant_id === null && event.partner !== null && to.partner_id === event.partner;
  }
  if (to.tenant_id !== null) return to.tenant_id === event.tenant;
  return event.partner !== null && to.partner_id === event.partner;
}

/** Whether the endpoint asked for the event. Nobody receives a test, or what is about itself. */
function matches(event: MatchEvent, to: MatchEndpoint): boolean {
  const family = `${event.type.split(".")[0]}.*`;
  const types = ["*", family, event.type].some((name) => to.events.includes(name));
  const identities = to.identity_ids === null ||
    event.identity !== null && to.identity_ids.includes(event.identity);
  return types && identities && event.type !== "webhook.test" &&
    event.about !== to.id;
}

Deno.test("S1, filters, j15_partner_scope_filter: every event against every endpoint: scope, type and identity decide", () => {
  let received = 0;
  for (const event of events()) {
    for (const to of endpoints()) {
      const what = JSON.stringify([event, to]);
      const wanted = sees(event, to) && matches(event, to);
      assert.equal(inScope(event, to), sees(event, to), what);
      assert.equal(filtered(event, to) === null, wanted, what);
      assert.equal(mismatch(event, to) === null, wanted && to.enabled && to.deleted_at === null, what);
      if (mismatch(event, to) === null) received++;
    }
  }
  assert.ok(received > 100, String(received));
});

Deno.test("S1: when several rules keep an event from an endpoint, the first of them is named", () => {
  const event: MatchEvent = { type: "a.b", tenant: TENANTS[0]!, partner: null, identity: null, about: null };
  const to: MatchEndpoint = {
    id: ME,
    tenant_id: TENANTS[0]!,
    partner_id: null,
    events: ["*"],
    identity_ids: null,
    enabled: true,
    deleted_at: null,
  };
  const table: [Partial<MatchEvent>, Partial<MatchEndpoint>, ReturnType<typeof mismatch>][] = [
    [{}, {}, null],
    [{}, { deleted_at: 1, tenant_id: TENANTS[1]!, enabled: false }, "deleted"],
    [{}, { tenant_id: TENANTS[1]!, enabled: false, events: [] }, "other_scope"],
    [{}, { enabled: false, events: [] }, "disabled"],
    [{ type: "webhook.test" }, { events: [] }, "test_events_are_never_fanned_out"],
    [{ about: ME }, { events: [] }, "about_itself"],
    [{}, { events: ["a.c"], identity_ids: [] }, "event_type"],
    [{}, { identity_ids: IDENTITIES }, "identity_filter"],
  ];
  for (const [e, t, wanted] of table) assert.equal(mismatch({ ...event, ...e }, { ...to, ...t }), wanted);
});

Deno.test("S1: an endpoint with channels needs one in common with the event; one without takes any", () => {
  const event: MatchEvent = { type: "a.b", tenant: null, partner: null, identity: null, about: null };
  const scope = { tenant_id: null, partner_id: null };
  const endpoint = { id: ME, ...scope, events: ["*"], identity_ids: null, enabled: true, deleted_at: null };
  const ofEvents = [undefined, ["a"], ["c"], ["c", "b"], ["A"], ["ab"]];
  const verdicts = (channels?: string[]) =>
    ofEvents.map((ofEvent) => mismatch({ ...event, channels: ofEvent }, { ...endpoint, channels }));
  assert.deepEqual(verdicts(), ofEvents.map(() => null));
  assert.deepEqual(verdicts(["a", "b"]), ["channels", null, "channels", null, "channels", "channels"]);
});

const OPT_IN = "svix.endpoint.created";

Deno.test("S1: the service's own events follow their rules, and an application's event of the same name does not", () => {
  const tenant = TENANTS[0]!, ofTenant = { tenant_id: tenant }, optedOut = { service_events: false } as const;
  const scope = { tenant_id: null, partner_id: null };
  const endpoint = { id: ME, ...scope, events: ["*"], identity_ids: null, enabled: true, deleted_at: null };
  const table: [
    type: string,
    to: Partial<MatchEndpoint>,
    ofService: string | null,
    ofApplication: string | null,
  ][] = [
    [OPT_IN, {}, "event_type", null],
    [OPT_IN, { events: [OPT_IN] }, null, "event_type"],
    [OPT_IN, { ...ofTenant, events: [OPT_IN] }, "other_scope", null],
    ["svix.endpoint.other", { events: ["svix.*"] }, null, "event_type"],
    ["svix.endpoint.other", { events: ["svix.endpoint.other"] }, null, null],
    ["invoice.paid", { events: ["invoice.*"] }, null, null],
    ["endpoint.failing", ofTenant, null, null],
    ["endpoint.failing", { ...ofTenant, ...optedOut }, "tenant_policy", null],
  ];
  for (const [type, to, ...wanted] of table) {
    const verdicts = (["platform", "custom"] as const).map((kind) =>
      mismatch({ type, kind, tenant, partner: null, identity: null, about: null }, { ...endpoint, ...to })
    );
    assert.deepEqual(verdicts, wanted, JSON.stringify([type, to]));
  }
});

Deno.test("filters: * takes every type, but is not listed as a subscriber of an opt-in type", () => {
  assert.equal(takes(["*"], OPT_IN), true);
  assert.deepEqual([["*"], ["svix.*"]].map((events) => subscribesTo(events, OPT_IN)), [false, true]);
  assert.deepEqual([["*"], ["svix.*"]].map((events) => subscribesTo(events, "a.b")), [true, false]);
});

Deno.test("S2: an endpoint with a source matches by an event's kind and owner", () => {
  const [first] = events(), [plain] = endpoints(), event = { ...first, tenant: TENANTS[0] };
  const endpoint = { ...plain, tenant_id: TENANTS[0], source: { id: "src_1" } };
  const senders = [["source", "src_1"], ["source", "src_2"], ["custom", "src_1"], ["platform", ""]];
  assert.deepEqual(
    senders.map(([kind, owner]) => [filtered({ ...event, kind, owner }, endpoint), isExternal({ kind })]),
    [[null, true], ["source", true], ["source", true], ["source", false]],
  );
});

Deno.test("match: the list of rules, which the API publishes, has each rule that can say no", () => {
  const found = new Set([null]), [plain] = endpoints();
  const rare = [{ channels: ["eu"] }, { source: { id: "src_1" } }, { service_events: false }];
  for (const endpoint of [...endpoints(), ...rare.map((setting) => ({ ...plain, ...setting }))]) {
    for (const event of events()) found.add(mismatch({ ...event, kind: "platform" }, endpoint));
  }
  assert.deepEqual(found, new Set([null, ...MISMATCHES]));
});
