/**
 * Release 0.15.0 runs from the repository's history, and stores endpoints, filters, code and schemas, some of which this
 * release would refuse. This release then opens that store, and delivers before and after the version rises.
 */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { RELEASES } from "../../../support/releases.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { FORMAT_11 } from "../../../../lib/store/versions/formats.ts";
import { returning } from "../../../actors/delivery/transform/code.ts";
import { checkoutOf } from "../../../support/checkouts.ts";
import { hosted } from "../../../support/hosted.ts";
import { eventually } from "../../../support/within.ts";
import { type Json, makeApi } from "../../process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../process/support/process.ts";
import { type Arrival, startReceiver } from "../../process/support/receiver.ts";

const TYPE = "order.paid", EVENT = { tenant: "acme", type: TYPE, owner: "order-1" };
const SCHEMA = {
  $schema: "http://json-schema.org/draft-07/schema#",
  definitions: { text: { type: "string" } },
  type: "object",
  required: ["n"],
  additionalProperties: false,
  properties: {
    n: { type: "number" },
    prices: { type: "array", items: { type: "number" } },
    note: { not: { $ref: "#/definitions/text", minLength: 5 } },
  },
};

/** Each endpoint's settings, by the path of its URL. */
const ENDPOINTS: Record<string, object> = {
  plain: { headers: { "X-Team": "billing" }, metadata: { team: "billing" }, ordering: "owner" },
  contradicted: { filter: { $or: [{ data: { n: 1 } }, { n: { $gte: 0 } }] } },
  range: { filter: { prices: { $gte: 10, $lte: 20 } } },
  coded: {},
  redirected: {},
};
const CODE: Record<string, string> = {
  coded: returning("{ body: [event.data.n] }"),
  redirected: returning('{ body: [event.data.n], url: "https://other.example.com/" }'),
};

Deno.test("U1: the endpoints, filters, code and schemas of 0.15.0 open and deliver", async (t) => {
  let isDown = true;
  await using receiver = startReceiver(() => isDown ? 500 : 204);
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCHEDULE: "1m" });
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY);
  async function ok(method: string, path: string, body?: object): Promise<Json> {
    const response = await call(method, path, body);
    assert.ok(response.status < 300, `${method} ${path}: ${response.text}`);
    return response.body;
  }
  const send = (n: number, prices: number[] = [15]): Promise<Json> =>
    ok("POST", "/v1/events", { ...EVENT, event_id: `paid-${n}`, data: { n, prices } });
  const arrival = (name: string, id: string, status: number = 204): Promise<Arrival> =>
    eventually(
      `${id} at /${name}`,
      () =>
        receiver.arrivals.find((one) => one.path === `/${name}` && one.id === id && one.status === status),
    );

  await using release = await startService(place.env, { root: await checkoutOf(RELEASES["0.15.0"]!) });
  await ok("PUT", "/v1/tenants/acme", {});
  await ok("PUT", `/v1/event-types/${TYPE}`, { schema: SCHEMA });
  await ok("PUT", "/v1/payload-versions", { versions: ["v1"], missing_forms: "refuse" });
  const created: Record<string, Json> = {}, names = Object.keys(ENDPOINTS);
  const pathOf = (name: string): string => `/v1/webhooks/${created[name].id}`;
  for (const name of names) {
    const body = { url: receiver.url(`/${name}`), events: [TYPE], ...ENDPOINTS[name] };
    created[name] = await ok("POST", "/v1/tenants/acme/webhooks", body);
    if (name in CODE) await ok("PUT", `${pathOf(name)}/transformation`, { code: CODE[name] });
  }
  const secrets = [created.plain.secret, (await ok("POST", `${pathOf("plain")}/rotate-secret`, {})).secret];
  const { event: waiting } = await send(1);
  const refused = await Promise.all(names.map((name) => arrival(name, waiting.id, 500)));
  assert.equal((await release.end("SIGTERM")).code, 0, release.output);

  await using h = await hosted(place.env);
  async function restartLater(): Promise<void> {
    await h.stop();
    h.skippedMs += 2 * MINUTE_MS;
    await h.start();
  }
  isDown = false;

  await t.step("the settings are unchanged, and the doctor names what a corrected rule changes", async () => {
    for (const name of names) {
      const shown = await h.get(pathOf(name));
      for (const field of ["url", "events", "filter", "headers", "metadata", "ordering", "payload_version"]) {
        assert.deepEqual(shown[field], created[name][field], `${field} of ${name}`);
      }
    }
    assert.deepEqual((await h.get(`/v1/event-types/${TYPE}`)).schema, SCHEMA);
    assert.deepEqual((await h.get("/v1/payload-versions")).versions, ["v1"]);
    const findings = await h.service.services.doctor.examine(new Set(["dns", "smtp"]));
    const named = findings.filter(({ check }: Json) => check === "corrected rules").map(({ found }: Json) =>
      found
    );
    assert.deepEqual(names.filter((name) => named.join().includes(created[name].id)), [
      "range",
      "redirected",
    ]);
    assert.match(named.join(), /the type order\.paid .* may refuse more events/);
  });

  await t.step("O3: a waiting retry has the bytes of its first attempt, and its id stays used", async () => {
    await restartLater();
    for (const [i, name] of names.entries()) {
      assert.equal((await arrival(name, waiting.id)).body, refused[i]!.body);
    }
    assert.equal((await send(1)).duplicate, true);
    const other = await call("POST", "/v1/events", { ...EVENT, event_id: "paid-1", data: { n: 0 } });
    assert.equal(other.body.error.code, "event_id_conflict");
  });

  const held: string[] = [];
  async function checkNewEvents(n: number): Promise<void> {
    const { event: outside } = await send(n, [5, 25]), { event } = await send(n + 1);
    const { body, headers } = await arrival("plain", event.id);
    assert.deepEqual([JSON.parse(body).owner, headers["x-team"]], [EVENT.owner, "billing"]);
    const at = new Date(Number(headers["webhook-timestamp"]) * 1_000);
    const signatures = secrets.map((secret) => new Webhook(secret).sign(event.id, at, body));
    assert.deepEqual(headers["webhook-signature"]!.split(" ").sort(), signatures.sort());
    assert.equal((await arrival("coded", event.id)).body, `[${n + 1}]`);
    for (const name of ["contradicted", "range"]) await arrival(name, event.id);
    await h.idle();
    assert.ok(!receiver.accepted("/range").some(({ id }) => id === outside.id));
    assert.equal((await call("POST", "/v1/events", { ...EVENT, data: { n: "text" } })).status, 400);
    held.push(outside.id, event.id);
  }
  await t.step("new events arrive while the store has the earlier version", async () => {
    assert.ok(h.service.system.schema.version < FORMAT_11);
    await checkNewEvents(10);
  });
  await t.step("new events arrive after the version has risen", async () => {
    await eventually("the store's version is raised", async () => {
      await h.service.system.schema.raise();
      return (await h.rows()).some(({ key, value }) => key[0] === "schema" && value.version >= FORMAT_11);
    });
    await restartLater();
    assert.ok(h.service.system.schema.version >= FORMAT_11);
    await checkNewEvents(20);
  });

  await t.step("the events of code that fails wait until it is corrected", async () => {
    assert.deepEqual(receiver.accepted("/redirected").map(({ id }) => id), [waiting.id]);
    await ok("PUT", `${pathOf("redirected")}/transformation`, { code: CODE.coded });
    for (const id of held) await arrival("redirected", id);
  });
});
