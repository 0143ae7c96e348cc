/** An event that lacks an older form: it is not sent in that version, and its sender is told and named. */
import assert from "node:assert/strict";
import { makeRelayedEvents } from "../../../../actors/ingest/relayed_events.ts";
import { RemoteService } from "../../../../cli/remote_service.ts";
import { MAX_ENVELOPE_BYTES } from "../../../../lib/limits.ts";
import { Visitor } from "../../../routes/console/support.ts";
import { limiterOf } from "../../../../routes/app.ts";
import { A, B, C, needing, type Scene, test, TYPE, urlOf, withOldEndpoint } from "./support.ts";

const WARNING = {
  path: `versions.${A}`,
  message:
    "is missing, so endpoints of that version do not get the event. A later form fails their schema of order.paid: " +
    "data.total is required",
};

/** Each way in, with the results of its one event. */
function waysIn(s: Scene): [path: string, body: object][] {
  const event = s.event(), { tenant: _, ...own } = event;
  return [
    ["/v1/events", event],
    ["/v1/events", { ...event, owner: "o" }],
    ["/v1/events/batch", { events: [event] }],
    [`${s.base}/owners/o/events`, own],
    [`${s.base}/owners/o/events/batch`, { events: [own] }],
    ["/v1/relay/events", { after: null, events: [{ ...event, event_id: "relayed" }] }],
    [`/api/v1/app/${s.tenant.id}/msg`, { eventType: event.type, payload: event.data }],
  ];
}

test("missing forms: every route accepts the event with a warning, and so does a repeat of the request", async (s) => {
  await withOldEndpoint(s);
  await s.endpoint("new");
  for (const [i, [path, body]] of waysIn(s).entries()) {
    const send = () => s.ok("POST", path, body, undefined, { "idempotency-key": `key-${i}` });
    const first = await send(), prefix = path.endsWith("o/events/batch") ? "events.0." : "";
    assert.deepEqual(
      (first.data?.[0] ?? first).warnings,
      [{ ...WARNING, path: prefix + WARNING.path }],
      path,
    );
    assert.deepEqual(await send(), first, path);
  }
  assert.deepEqual([s.got("old").length, s.got("new").length], [0, waysIn(s).length]);
});

test("missing forms: no filter, resend or later endpoint gets the wrong form", async (s) => {
  const disabled = await withOldEndpoint(s);
  await s.ok("PATCH", disabled, { enabled: false });
  const { event: { id }, warnings } = await s.ok("POST", "/v1/events", s.event());
  assert.equal(warnings, undefined);
  await s.ok("PATCH", disabled, { enabled: true });
  const later = await s.endpoint("later", { payload_version: A });
  const filtered = await s.endpoint("filtered", { payload_version: A, filter: { total: 1 } });
  for (const path of [disabled, later]) await s.ok("POST", `${path}/replay`, { event_ids: [id] });
  await s.ok("POST", "/v1/events", s.event());
  await s.w.advance(5_000);
  for (const [path, count] of [[disabled, 2], [later, 2], [filtered, 1]]) {
    const { data } = await s.ok("GET", `${path}/deliveries`);
    assert.deepEqual(
      data.map(({ status, error }) => `${status} ${error}`),
      Array(count).fill("dead missing_form"),
    );
  }
  assert.deepEqual(s.w.net.received, []);
  assert.equal((await s.ok("POST", `${filtered}/resend`, { dry_run: true })).count, 0);
  await s.refused(409, "GET", `/v1/events/${id}/versions/${A}`);
});

test("missing forms: only a form that an endpoint would get is judged, by that endpoint's schema", async (s) => {
  await s.list([A, B, C]);
  const fits = { total: 1 }, other = { other: 1 };
  const cases: [why: string, endpoint: object, schemas: object, event: object, missing: string[]][] = [
    ["the form is there", {}, { [A]: needing("total") }, { versions: { [A]: fits } }, []],
    ["the data fits", {}, { [A]: needing("total") }, { data: fits }, []],
    ["a later form fits", {}, { [A]: needing("total") }, { versions: { [B]: fits } }, []],
    ["a later form does not", {}, { [A]: needing("total") }, { data: fits, versions: { [B]: other } }, [A]],
    ["the next schema applies", {}, { [B]: needing("total") }, {}, [B]],
    ["its own form has no schema", {}, { [B]: needing("total") }, { versions: { [A]: other } }, []],
    ["nobody is on it", { payload_version: B }, { [A]: needing("total") }, {}, []],
    ["the last version has a schema", { payload_version: C }, { [C]: needing("total") }, {}, [C]],
    ["another channel", { channels: ["eu"] }, { [A]: needing("total") }, {}, []],
    ["its channel", { channels: ["eu"] }, { [A]: needing("total") }, { channels: ["eu"] }, [A]],
    ["disabled", { enabled: false }, { [A]: needing("total") }, {}, []],
    ["its filter needs the form", { filter: fits }, { [A]: needing("total") }, {}, [A]],
    ["the name is no version", {}, { unlisted: needing("total") }, {}, []],
  ];
  for (const [why, { enabled, ...settings }, schemas, event, missing] of cases) {
    await s.ok("PUT", TYPE, { schemas: null });
    await s.ok("PUT", TYPE, { schemas });
    const path = await s.endpoint("e", { payload_version: A, ...settings });
    if (enabled === false) await s.ok("PATCH", path, { enabled });
    const { warnings = [] } = await s.ok("POST", "/v1/events", s.event(event));
    assert.deepEqual(warnings.map(({ path }) => path), missing.map((name) => `versions.${name}`), why);
    await s.ok("DELETE", path);
  }
});

test("missing forms: the delivery, its trace and its page name the sender, and only at that endpoint", async (s) => {
  const path = await withOldEndpoint(s), current = await s.endpoint("new");
  for (const name of ["old", "new"]) s.w.net.at(urlOf(name), 500);
  const { id } = await s.send([]), { endpoints } = await s.ok("GET", `/v1/events/${id}/trace`);
  const [old, fresh] = [path, current].map((at) =>
    endpoints.find(({ webhook_id }) => at.endsWith(webhook_id))
  );
  assert.deepEqual([old.missing_form.version, old.missing_form.error], [A, "data.total is required"]);
  assert.match(old.attempts[0].explanation, /^The sender left out.*2026-01/);
  assert.doesNotMatch(old.attempts[0].explanation, /logs/);
  assert.equal(fresh.missing_form, undefined);
  assert.match(fresh.attempts[0].explanation, /receiver's logs/);
  const attempt = `/deliveries/${old.attempts[0].id}`;
  assert.deepEqual((await s.ok("GET", path + attempt)).missing_form, old.missing_form);
  assert.match((await s.ok("GET", `${path}/deliveries`)).data[0].explanation, /The sender left out/);

  const visitor = new Visitor(s.site);
  await visitor.signIn(s.site.token);
  const { text } = await s.w.done(visitor.get(path.replace("/v1/webhooks", "/console/endpoints")));
  assert.match(text, /The sender left out/);
  assert.doesNotMatch(text, /Check the receiver/);
});

test("P1: the stored error has no key of the payload, and its note never makes an event too large", async (s) => {
  await withOldEndpoint(s);
  await s.ok("PUT", TYPE, { schemas: { [A]: { additionalProperties: needing("total") } } });
  const { warnings } = await s.ok("POST", "/v1/events", s.event({ data: { "ann@example.com": {} } }));
  assert.match(warnings[0].message, /: data\.\*\.total is required$/);

  await s.ok("PUT", TYPE, { schemas: { [A]: needing("total") } });
  await s.endpoint("new");
  await s.send([], { data: { v: "" } });
  const v = "x".repeat(MAX_ENVELOPE_BYTES - s.w.net.received.at(-1).body.length);
  assert.deepEqual((await s.ok("POST", "/v1/events", s.event({ data: { v } }))).warnings, [WARNING]);
  await s.refused(400, "POST", "/v1/events", s.event({ data: { v: `${v}x` } }));
  assert.deepEqual(s.got("old"), []);
});

test("missing forms: both relays pass the warning on", async (s) => {
  await withOldEndpoint(s);
  const logged = [], told = [], events = Array(2).fill(JSON.stringify(s.event()));
  const services = { ...s.site.services, log: { warn: (name, { field }) => logged.push([name, field]) } };
  assert.deepEqual(await makeRelayedEvents(services, limiterOf(services))(events), [null, null]);
  assert.deepEqual(logged, [["outbox_event_warning", WARNING.path]]);
  await new RemoteService({ call: s.ok }, (warning) => told.push(warning)).send(events);
  assert.deepEqual(told, [WARNING, WARNING]);
});

test("payload versions: a name in schemas that is no version gets a warning, whichever is written first", async (s) => {
  const type = { schemas: { V1: {}, v2: {} } };
  assert.equal((await s.ok("PUT", TYPE, type)).warnings, undefined, "without a list they are labels");
  assert.deepEqual((await s.list(["v1", "v2"])).warnings.map(({ path }) => path), [
    "types.order.paid.schemas.V1",
  ]);
  for (const method of ["PUT", "PATCH"]) {
    assert.deepEqual((await s.ok(method, TYPE, type)).warnings, [{
      path: "schemas.V1",
      message: "is not a payload version, so no event is checked against it; the versions are v1, v2",
    }]);
  }
});
