/** Endpoints over HTTP. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { settingList } from "../../../actors/accounts/endpoints/settings/all.ts";
import { secretAad } from "../../../actors/delivery/endpoints/secrets.ts";
import { type EndpointId, type EventId, type EventKey, type JobId, ulidFloor } from "../../../lib/ids.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import type { DialRequest } from "../../../lib/runtime/ports.ts";
import { iso } from "../../../routes/server/schemas.ts";
import { type Api, type Json, refused, URL_OK, withApi, world } from "./support.ts";

const good = { url: URL_OK, events: ["*"] };
/** A setting of a new endpoint has its default, or else is null. */
const UNSET = settingList.filter(([, { shown }]) => shown && !shown.safeParse(undefined).success)
  .map(([name, setting]) => [name, setting.default ?? null]);

async function rowOf(api: Api, id: EndpointId): Promise<EndpointRow> {
  return (await api.kv.get<EndpointRow>(endpointKeys.endpoint(id))).value!;
}

const open = async (
  api: Api,
  sealed: string,
  column: "secret_enc" | "prev_secret_enc",
  id: string,
) =>
  `whsec_${
    Buffer.from(await api.services.sealer.open(sealed, secretAad(column, id)))
      .toString("base64")
  }`;

Deno.test(
  "webhooks: create answers the endpoint with its secret once; reading never shows it; the row holds it sealed",
  withApi(async (api) => {
    const { p } = await world(api);
    const made = await api.call("POST", `/v1/tenants/${p.tenant}/webhooks`, {
      key: p.tenantKey,
      body: {
        ...good,
        events: ["message.received", "domain.verified"],
        description: "main",
      },
    });
    assert.equal(made.status, 201, made.text);
    const { secret, ...shown } = made.body;
    assert.match(secret, /^whsec_[A-Za-z0-9+/]{43}=$/);
    assert.deepEqual(shown, {
      ...Object.fromEntries(UNSET),
      id: shown.id,
      svix_version: 1,
      metadata: {},
      scope: "tenant",
      tenant_id: p.tenant,
      partner_id: null,
      url: URL_OK,
      events: ["message.received", "domain.verified"],
      description: "main",
      catch_up: true,
      effective_retry_schedule: [
        30,
        120,
        600,
        1_800,
        3_600,
        7_200,
        14_400,
        28_800,
        43_200,
        43_200,
        43_200,
        68_400,
      ],
      effective_timeout_seconds: 15,
      effective_max_per_second: null,
      body: "envelope",
      svix_headers: false,
      enabled: true,
      disabled_reason: null,
      consecutive_failures: 0,
      last_success_at: null,
      last_failure_at: null,
      degraded_since: null,
      failing_types: [],
      failing_share: null,
      paused_at: null,
      throttled_until: null,
      status: "new",
      status_reason: "nothing_delivered",
      previous_secret_expires_at: null,
      older_secret_expiries: [],
      headers: {},
      public_key: null,
      require_verification: false,
      verification: null,
      delivery_control: false,
      keep_successful_responses: false,
      signature_versions: ["v1"],
      backlog: {
        waiting: 0,
        in_backoff: 0,
        due: 0,
        next_attempt_at: null,
        catching_up: false,
        counted_at: "2026-10-09T12:00:00.000Z",
        oldest_waiting_at: null,
        catch_up_seconds: 0,
        missed: 0,
        missed_since: null,
      },
      created_at: "2026-10-09T12:00:00.000Z",
      updated_at: "2026-10-09T12:00:00.000Z",
    });
    const read = await api.call("GET", `/v1/webhooks/${shown.id}`, {
      key: p.tenantKey,
    });
    assert.deepEqual(read.body, shown);
    const list = await api.call("GET", `/v1/tenants/${p.tenant}/webhooks`, {
      key: p.tenantKey,
    });
    assert.deepEqual(list.body, { data: [shown], next_cursor: null });
    const row = await rowOf(api, shown.id);
    assert.equal(
      await open(api, row.secret_enc, "secret_enc", shown.id),
      secret,
    );
    assert.ok(!JSON.stringify(row).includes(secret.slice(6)));
  }),
);

Deno.test(
  "webhooks: every refused input names its path",
  withApi(async (api) => {
    const { p, q } = await world(api);
    api.dns.set("inside.example.com", { a: ["10.0.0.1"], aaaa: [] });
    api.dns.set("mixed.example.com", { a: ["1.1.1.1"], aaaa: ["::1"] });
    const foreign = await api.identity(q.tenant),
      own = await api.identity(p.tenant);
    const table: [reason: string, body: Json, paths: string[]][] = [
      ["nothing", {}, ["url", "events"]],
      ["unknown field", { ...good, secret: "whsec_x" }, ["secret"]],
      ["http", { ...good, url: "http://hooks.example.com/" }, ["url"]],
      ["not a URL", { ...good, url: "hooks" }, ["url"]],
      ["an empty user name and password", {
        ...good,
        url: "https://:@hooks.example.com/",
      }, ["url"]],
      ["fragment", { ...good, url: "https://hooks.example.com/#x" }, ["url"]],
      ["IP literal", { ...good, url: "https://1.1.1.1/" }, ["url"]],
      ["our own host", { ...good, url: "https://api.pylota.dev/" }, ["url"]],
      ["under the platform domain", { ...good, url: "https://x.pylota.dev/" }, [
        "url",
      ]],
      ["private answer", { ...good, url: "https://inside.example.com/" }, [
        "url",
      ]],
      [
        "one bad answer of two",
        { ...good, url: "https://mixed.example.com/" },
        ["url"],
      ],
      ["too long", {
        ...good,
        url: `https://hooks.example.com/${"x".repeat(2_048)}`,
      }, ["url"]],
      ["no events", { ...good, events: [] }, ["events"]],
      ["unknown type", {
        ...good,
        events: ["message.sent", "message.recieved"],
      }, ["events.1"]],
      ["a foreign identity", { ...good, identity_ids: [own, foreign] }, [
        "identity_ids.1",
      ]],
      ["no identity", { ...good, identity_ids: [] }, ["identity_ids"]],
      ["not an identity's id", { ...good, identity_ids: [p.tenant] }, [
        "identity_ids.0",
      ]],
      ["an identity twice", { ...good, identity_ids: [own, own] }, [
        "identity_ids.1",
      ]],
      ["control characters", { ...good, description: "a\u0000b" }, [
        "description",
      ]],
      ["an order that there is not", { ...good, ordering: "fifo" }, [
        "ordering",
      ]],
      ["a limit of nothing", { ...good, max_per_second: 0 }, [
        "max_per_second",
      ]],
      ["a limit below the lowest", { ...good, max_per_second: 0.0009 }, [
        "max_per_second",
      ]],
      ["three faults at once", {
        url: "x",
        events: ["a.b"],
        identity_ids: [foreign],
      }, [
        "events.0",
        "identity_ids.0",
        "url",
      ]],
    ];
    for (const [reason, body, paths] of table) {
      const answer = await api.call(
        "POST",
        `/v1/tenants/${p.tenant}/webhooks`,
        { key: p.tenantKey, body },
      );
      try {
        refused(answer, 400, "invalid_request", paths);
      } catch (error) {
        throw new Error(reason, { cause: error });
      }
    }
    const nearTo = async (type: string): Promise<string> =>
      (await api.call("POST", "/v1/webhooks", {
        key: p.key,
        body: { ...good, events: [type] },
      })).body.error
        .message;
    assert.match(
      await nearTo("endpoint.disabld"),
      /the nearest is "endpoint\.disabled"/,
    );
    assert.doesNotMatch(
      await nearTo("Quota Warn"),
      /quota\.warning/,
      "there is no mail here",
    );
    assert.equal(
      (await api.call("GET", `/v1/tenants/${p.tenant}/webhooks`, {
        key: p.key,
      })).body.data.length,
      0,
    );
  }),
);

Deno.test(
  "webhooks: a tenant's own event types may be asked for, another tenant's may not",
  withApi(async (api) => {
    const { p, q } = await world(api);
    await api.services.eventTypes.put(p.tenant, {
      name: "order.placed",
      description: "",
      schema: { type: "object" },
      example: {},
    });
    const body = { ...good, events: ["order.placed"] };
    const ask = (t: { tenant: string; key: string }) =>
      api.call("POST", `/v1/tenants/${t.tenant}/webhooks`, {
        key: t.key,
        body,
      });
    assert.equal((await ask(p)).status, 201);
    refused(await ask(q), 400, "invalid_request", ["events.0"]);
    const typo = await api.call("POST", `/v1/tenants/${p.tenant}/webhooks`, {
      key: p.key,
      body: { ...good, events: ["order.plaecd"] },
    });
    assert.match(typo.body.error.message, /the nearest is "order\.placed"/);
  }),
);

Deno.test(
  "webhooks: a family takes the place of its types, and a wrong one is refused with what is meant",
  withApi(async (api) => {
    const { p, platform } = await world(api);
    await api.services.eventTypes.put("platform", {
      name: "order.item.sent",
      description: "",
      schema: { type: "object" },
      example: {},
    });
    const own = { path: `/v1/tenants/${p.tenant}/webhooks`, key: p.tenantKey };
    const all = { path: "/v1/webhooks", key: platform };
    const table: [events: string[], at: typeof own, refused: RegExp | null][] = [
      [["order.*", "webhook.*"], own, null],
      [["order.item.*"], own, null],
      [
        ["order.paid.*"],
        own,
        /events\.0.*unknown event type.*the nearest is "order\.item\.\*"/,
      ],
      [["ordr.*"], own, /events\.0.*the nearest is "order\.\*"/],
      [["parcel.*"], all, null],
      [["endpoints.*"], all, /events\.0.*the nearest is "endpoint\.\*"/],
      [
        ["*.paid"],
        own,
        /events\.0.*may have "\*" as its last word only, as in "order\.\*"/,
      ],
      [["order*"], all, /events\.0.*may have "\*" as its last word only/],
      [["order.*.*"], all, /events\.0.*may have "\*" as its last word only/],
      [[".*"], all, /events\.0.*unknown event type/],
      [["*", "svix.*"], own, /events\.1.*may not take/],
      [["*", "*"], all, /events\.1.*is listed twice/],
      [["stripe.*", "*"], all, /events\.0.*may not take/],
      [["*", "order.sentt"], own, /events\.1.*unknown event type/],
    ];
    for (const [events, { path, key }, wanted] of table) {
      const answer = await api.call("POST", path, {
        key,
        body: { url: URL_OK, events },
      });
      if (wanted === null) {
        assert.equal(answer.status, 201, answer.text);
        assert.deepEqual(answer.body.events, events);
      } else {
        refused(answer, 400, "invalid_request");
        assert.match(answer.body.error.message, wanted, events.join());
      }
    }
  }),
);

Deno.test(
  "webhooks: at most 20 a scope owner, also when 30 ask at once; a deleted one frees its place",
  withApi(async (api) => {
    const { p, platform } = await world(api);
    const path = `/v1/tenants/${p.tenant}/webhooks`;
    const answers = await Promise.all(
      Array.from(
        { length: 30 },
        () => api.call("POST", path, { key: p.tenantKey, body: good }),
      ),
    );
    const made = answers.filter(({ status }) => status === 201);
    assert.deepEqual([
      made.length,
      answers.filter(({ status }) => status === 422).length,
    ], [20, 10]);
    const over = await api.call("POST", path, { key: p.tenantKey, body: good });
    refused(over, 422, "webhook_limit_reached");
    assert.deepEqual(over.body.error.details, { limit: 20 });
    assert.equal(
      (await api.call("POST", "/v1/webhooks", { key: p.key, body: good }))
        .status,
      201,
      "its partner",
    );
    assert.equal(
      (await api.call("POST", "/v1/webhooks", { key: platform, body: good }))
        .status,
      201,
      "the platform",
    );
    const one = `/v1/webhooks/${made[0]!.body.id}`;
    assert.equal(
      (await api.call("DELETE", one, { key: p.tenantKey })).status,
      204,
    );
    refused(
      await api.call("DELETE", one, { key: p.tenantKey }),
      404,
      "webhook_not_found",
    );
    refused(
      await api.call("GET", one, { key: p.tenantKey }),
      404,
      "webhook_not_found",
    );
    assert.equal(
      (await api.call("POST", path, { key: p.tenantKey, body: good })).status,
      201,
    );
    refused(
      await api.call("POST", path, { key: p.tenantKey, body: good }),
      422,
      "webhook_limit_reached",
    );
  }),
);

Deno.test(
  "webhooks: PATCH changes what is given and nothing else; enabling resets the streak and the reason",
  withApi(async (api) => {
    const { p } = await world(api);
    const { body: made } = await api.call(
      "POST",
      `/v1/tenants/${p.tenant}/webhooks`,
      {
        key: p.key,
        body: good,
      },
    );
    const path = `/v1/webhooks/${made.id}`;
    const patch = (body: Json) => api.call("PATCH", path, { key: p.key, body });
    api.now += 1_000;
    const changed = await patch({ events: ["message.sent"], description: "x" });
    assert.deepEqual([changed.body.events, changed.body.url], [
      ["message.sent"],
      URL_OK,
    ]);
    assert.equal(changed.body.updated_at, "2026-10-09T12:00:01.000Z");
    assert.equal((await patch({ description: null })).body.description, null);
    assert.equal(
      (await patch({ max_per_second: 0.083 })).body.max_per_second,
      0.083,
    );
    assert.equal((await patch({ max_per_second: 5 })).body.max_per_second, 5);
    assert.equal((await patch({ description: "x" })).body.max_per_second, 5);
    assert.equal(
      (await patch({ max_per_second: null })).body.max_per_second,
      null,
    );
    assert.equal(
      (await patch({ enabled: false })).body.disabled_reason,
      "manual",
    );

    const health: HealthRow = {
      consecutive_failures: 7,
      failing_since: 1,
      last_success_at: 2,
      last_failure_at: 3,
    };
    await api.kv.set(endpointKeys.health(made.id), health);
    const row = await rowOf(api, made.id);
    await api.kv.set(endpointKeys.endpoint(made.id), {
      ...row,
      enabled: false,
      disabled_reason: "failing",
    });
    const shown = await api.call("GET", path, { key: p.key });
    assert.deepEqual(
      [
        shown.body.consecutive_failures,
        shown.body.disabled_reason,
        shown.body.last_failure_at,
      ],
      [7, "failing", "1970-01-01T00:00:00.003Z"],
    );
    const enabled = await patch({ enabled: true });
    assert.deepEqual(
      [
        enabled.body.enabled,
        enabled.body.disabled_reason,
        enabled.body.consecutive_failures,
      ],
      [true, null, 0],
    );
    assert.deepEqual((await api.kv.get(endpointKeys.health(made.id))).value, {
      ...health,
      consecutive_failures: 0,
      failing_since: null,
    });
    for (
      const [body, paths] of [
        [{ url: "http://x" }, ["url"]],
        [{ events: [] }, ["events"]],
        [{ enabled: "yes" }, ["enabled"]],
        [{ tenant_id: p.tenant }, ["tenant_id"]],
      ] as [Json, string[]][]
    ) refused(await patch(body), 400, "invalid_request", paths);
  }),
);

Deno.test(
  "webhooks: rotation keeps the old secret for the overlap, sealed for its own column; 0 drops it",
  withApi(async (api) => {
    const { p } = await world(api);
    const { body: made } = await api.call(
      "POST",
      `/v1/tenants/${p.tenant}/webhooks`,
      {
        key: p.key,
        body: good,
      },
    );
    const rotate = (body?: Json) =>
      api.call("POST", `/v1/webhooks/${made.id}/rotate-secret`, {
        key: p.key,
        body,
      });
    const first = await rotate();
    assert.equal(first.status, 200, first.text);
    assert.notEqual(first.body.secret, made.secret);
    assert.equal(
      first.body.previous_secret_expires_at,
      "2026-10-10T12:00:00.000Z",
    );
    const row = await rowOf(api, made.id);
    assert.equal(
      await open(api, row.secret_enc, "secret_enc", made.id),
      first.body.secret,
    );
    assert.equal(
      await open(api, row.prev_secret_enc!, "prev_secret_enc", made.id),
      made.secret,
    );
    await assert.rejects(
      open(api, row.prev_secret_enc!, "secret_enc", made.id),
    );
    const second = await rotate({ overlap_hours: 168 });
    assert.equal(
      (await rowOf(api, made.id)).prev_secret_expires_at,
      api.now + 168 * HOUR_MS,
    );
    const third = await rotate({ overlap_hours: 0 });
    assert.equal(third.body.previous_secret_expires_at, null);
    const last = await rowOf(api, made.id);
    assert.deepEqual([last.prev_secret_enc, last.prev_secret_expires_at], [
      null,
      null,
    ]);
    assert.notEqual(second.body.secret, third.body.secret);
    for (const hours of [-1, 169, 1.5, "24"]) {
      refused(await rotate({ overlap_hours: hours }), 400, "invalid_request", [
        "overlap_hours",
      ]);
    }
  }),
);

Deno.test(
  "webhooks: every change writes the revision and an audit row in the same commit",
  withApi(async (api) => {
    const { p } = await world(api);
    const revision = async () => (await api.kv.get(endpointKeys.endpointsRevision())).value;
    const seen = [await revision()];
    const { body: made } = await api.call(
      "POST",
      `/v1/tenants/${p.tenant}/webhooks`,
      {
        key: p.key,
        body: good,
      },
    );
    seen.push(await revision());
    const path = `/v1/webhooks/${made.id}`;
    await api.call("PATCH", path, { key: p.key, body: { enabled: false } });
    seen.push(await revision());
    await api.call("POST", `${path}/rotate-secret`, { key: p.key });
    seen.push(await revision());
    await api.call("DELETE", path, { key: p.key });
    seen.push(await revision());
    assert.equal(new Set(seen).size, 5);
    const table: [key: string, query: string][] = [[p.tenantKey, ""], [
      p.key,
      `?tenant_id=${p.tenant}`,
    ], [
      p.key,
      "",
    ]];
    for (const [key, query] of table) {
      const { body } = await api.call("GET", `/v1/audit-events${query}`, {
        key,
      });
      const about = body.data.filter((row: Json) => row.subject === made.id);
      assert.deepEqual(
        about.map((row: Json) => row.action),
        [
          "webhook.deleted",
          "webhook.secret_rotated",
          "webhook.updated",
          "webhook.created",
        ],
      );
      assert.equal(about[0].tenant_id, p.tenant);
      assert.match(about[0].key_id, /^key_/);
    }
  }),
);

Deno.test(
  "webhooks: test sends one signed attempt now, also to a disabled endpoint, and answers its row",
  withApi(async (api) => {
    const { p } = await world(api);
    const { body: made } = await api.call(
      "POST",
      `/v1/tenants/${p.tenant}/webhooks`,
      {
        key: p.key,
        body: good,
      },
    );
    await api.call("PATCH", `/v1/webhooks/${made.id}`, {
      key: p.key,
      body: { enabled: false },
    });
    const sent = await api.call("POST", `/v1/webhooks/${made.id}/test`, {
      key: p.key,
    });
    assert.equal(sent.status, 200, sent.text);
    assert.deepEqual(
      [
        sent.body.status,
        sent.body.event_type,
        sent.body.attempt,
        sent.body.webhook_id,
        sent.body.http_status,
      ],
      ["succeeded", "webhook.test", 1, made.id, 204],
    );
    assert.equal(api.dialled.length, 1);
    assert.match(api.dialled[0]!.headers["webhook-signature"] ?? "", /^v1,/);
    const log = await api.call("GET", `/v1/webhooks/${made.id}/deliveries`, {
      key: p.key,
    });
    const { answer, ...attempt } = sent.body;
    assert.equal(answer, "");
    assert.deepEqual(log.body.data, [attempt]);
    const one = await api.call(
      "GET",
      `/v1/webhooks/${made.id}/deliveries/${sent.body.id}`,
      { key: p.key },
    );
    const { request, response, timing, ...rest } = one.body;
    assert.deepEqual(rest, {
      ...attempt,
      sent_as: { body: "envelope", svix_headers: false },
      transformed: null,
    });
    assert.deepEqual([request.url, request.headers["webhook-signature"]], [
      good.url,
      "***",
    ]);
    assert.deepEqual([response.status, response.body, response.same], [
      204,
      "",
      null,
    ]);
    assert.equal(timing.connect_ms, null);
    const narrow = await api.key({ permissions: ["webhooks:read"] });
    const without = await api.call(
      "GET",
      `/v1/webhooks/${made.id}/deliveries/${sent.body.id}`,
      {
        key: narrow.secret,
      },
    );
    assert.deepEqual([without.body.request, without.body.response], [
      null,
      null,
    ]);
    const event = await api.call("GET", `/v1/events/${sent.body.event_id}`, {
      key: p.key,
    });
    assert.deepEqual(event.body.data, { message: "hello" });
    refused(
      await api.call("POST", `/v1/webhooks/${made.id}/test`, {
        key: p.key,
        body: { n: 1 },
      }),
      400,
      "invalid_request",
      ["n"],
    );
  }),
);

Deno.test(
  "webhooks: a test of a type sends its example, says that it is a test, and reaches nobody else",
  withApi(async (api) => {
    const { p } = await world(api), key = p.key;
    const make = async () =>
      (await api.call("POST", `/v1/tenants/${p.tenant}/webhooks`, {
        key,
        body: good,
      })).body.id as string;
    const [id, other] = [await make(), await make()],
      example = { order_id: "ord_1" };
    await api.call("PUT", `/v1/tenants/${p.tenant}/event-types/order.paid`, {
      key,
      body: { schema: true, example },
    });
    const test = (type: string) => api.call("POST", `/v1/webhooks/${id}/test`, { key, body: { type } });
    const { body: sent } = await test("order.paid");
    const [{ headers, body }] = api.dialled as [DialRequest];
    assert.equal(headers["webhook-test"], "true");
    const event = JSON.parse(new TextDecoder().decode(body));
    assert.deepEqual([event.id, event.type, event.sequence, event.data], [
      sent.event_id,
      "order.paid",
      null,
      example,
    ]);
    assert.deepEqual(
      (await api.call("GET", `/v1/events/${sent.event_id}`, { key })).body,
      event,
    );
    const replay = { event_ids: [sent.event_id] };
    const again = await api.call("POST", `/v1/webhooks/${other}/replay`, {
      key,
      body: replay,
    });
    assert.deepEqual(again.body, { queued: 0 });
    assert.equal(
      (await test("domain.verified")).status,
      200,
      "built-in types have examples, too",
    );
    refused(await test("order.lost"), 400, "invalid_request", ["type"]);
  }),
);

Deno.test(
  "backlog: an endpoint says what waits for it and what it missed, alone and in a list",
  withApi(async (api) => {
    const { p } = await world(api), { ids } = api.services;
    const at = (minutes: number) => iso(api.now + minutes * 60_000);
    const path = `/v1/tenants/${p.tenant}/webhooks`;
    const [{ body: behind }, { body: well }] = [
      await api.call("POST", path, { key: p.key, body: good }),
      await api.call("POST", path, { key: p.key, body: good }),
    ];
    const event = (minutes: number) => ulidFloor(api.now + minutes * 60_000) as EventKey;
    const item = (minutes: number) => {
      const key = event(minutes), id = `evt_${key}` as EventId;
      return {
        event: key,
        id,
        type: "order.paid",
        attempt: 2,
        first: 1,
        replay: false,
      };
    };
    const job = {
      v: 1,
      kind: "deliver",
      endpoint: behind.id,
      items: [item(-5), item(-20)],
    } as const;
    await api.kv.set(
      jobKeys.job(0, api.now + 60_000, ids.ulid() as JobId),
      job,
    );
    for (const minutes of [-30, -10, -40]) {
      await api.kv.set(recoveryKeys.missed(behind.id, event(minutes)), true);
    }
    const backlog = {
      waiting: 2,
      in_backoff: 2,
      due: 0,
      next_attempt_at: at(1),
      catching_up: false,
      counted_at: at(0),
      oldest_waiting_at: at(-20),
      catch_up_seconds: null, // nothing was sent to it
      missed: 3,
      missed_since: at(-40),
    };
    const none = {
      waiting: 0,
      in_backoff: 0,
      due: 0,
      next_attempt_at: null,
      catching_up: false,
      counted_at: at(0),
      oldest_waiting_at: null,
      catch_up_seconds: 0,
      missed: 0,
      missed_since: null,
    };
    const { body: shown } = await api.call("GET", `/v1/webhooks/${behind.id}`, {
      key: p.tenantKey,
    });
    assert.deepEqual(shown.backlog, backlog);
    const { body: { data } } = await api.call("GET", path, {
      key: p.tenantKey,
    });
    assert.deepEqual(
      Object.fromEntries(data.map((hook: Json) => [hook.id, hook.backlog])),
      { [behind.id]: backlog, [well.id]: none },
    );
  }),
);
