/** Scenarios for what a product sets up: applications, event types, endpoints and portal access. */
import assert from "node:assert/strict";
import type { Json } from "../../api/support.ts";
import { allOf, arrivals, idsOf, put, rejects, type Scenario, verify } from "./session.ts";

export const applications: Scenario = async ({ svix: { application }, name, rateField }) => {
  const uid = `${name}-app`, input = { name: "Müller & Co", uid, metadata: { plan: "pro" }, [rateField]: 7 };
  const app = await application.create(input);
  assert.deepEqual([app.name, app.uid, app.metadata, app[rateField]], Object.values(input));
  assert.ok(app.createdAt.getTime() > 0);
  await rejects(application.create(input), 409, "conflict");
  assert.deepEqual(await application.getOrCreate({ name: "Ignored", uid }), app);
  for (const ref of [app.id, uid]) assert.deepEqual(await application.get(ref), app);

  const once = () => application.create({ name: "No uid" }, { idempotencyKey: name });
  const second = await once();
  assert.equal((await once()).id, second.id);
  const listed = (await allOf((options) => application.list({ ...options, order: "ascending" })))
    .map(({ id }) => id).filter((id) => id === app.id || id === second.id);
  assert.deepEqual(listed, [app.id, second.id]);

  const patched = await application.patch(uid, { name: "Patched" });
  assert.deepEqual([patched.name, patched.metadata, patched[rateField]], ["Patched", { plan: "pro" }, 7]);
  const replaced = await put(application, uid, { name: "Put", uid });
  assert.deepEqual([replaced.id, replaced.metadata, replaced[rateField] ?? null], [app.id, {}, null]);

  await application.delete(uid);
  await rejects(application.get(app.id), 404, "not_found");
  assert.notEqual((await application.getOrCreate(input)).id, app.id, "the uid is free again");
};

export const eventTypes: Scenario = async ({ svix: { eventType }, name: prefix }) => {
  const name = `${prefix}.Type-A`, schemas = { 1: { type: "object", required: ["id"] } };
  const listed = async (options: Json = {}) =>
    (await allOf((page) => eventType.list({ ...page, ...options }))).find((type) => type.name === name);
  const created = await eventType.create({ name, description: "First", schemas });
  assert.deepEqual([created.name, created.schemas, created.archived], [name, schemas, false]);
  await rejects(eventType.create({ name, description: "Again" }), 409, "event_type_exists");
  assert.deepEqual(await eventType.get(name), created);
  assert.deepEqual((await listed({ withContent: true })).schemas, schemas);

  const patched = await eventType.patch(name, { description: "Second" });
  assert.deepEqual([patched.description, patched.schemas], ["Second", schemas]);
  const replaced = await put(eventType, name, { description: "Third" });
  assert.deepEqual([replaced.description, replaced.schemas ?? null], ["Third", null]);
  assert.equal((await put(eventType, `${name}2`, { description: "New" })).name, `${name}2`);

  await eventType.delete(name);
  assert.deepEqual([await listed(), (await listed({ includeArchived: true })).archived], [undefined, true]);
  assert.equal((await eventType.create({ name, description: "Revived" })).archived, false);

  const imported = `${prefix}.imported`, content = { "application/json": { schema: schemas[1] } };
  const webhooks = { [imported]: { post: { description: "From a document", requestBody: { content } } } };
  const { data } = await eventType.importOpenapi({ spec: { openapi: "3.1.0", webhooks } });
  const type = await eventType.get(imported);
  assert.deepEqual([data.modified, type.description], [[imported], "From a document"]);
  assert.deepEqual(data.toModify, [], "1.61 requires the list");
  assert.deepEqual(type.schemas[1].required, ["id"]);
};

export const endpoints: Scenario = async ({ svix, name, typesField, rateField, receiver }) => {
  const { endpoint } = svix, { id: app } = await svix.application.create({ name });
  const type = `${name}.subscribed`, url = receiver.url(`/${name}/unused`);
  await svix.eventType.create({ name: type, description: "" });
  const input = {
    url,
    uid: "main",
    channels: ["eu"],
    metadata: { a: "b" },
    [typesField]: [type],
    [rateField]: 5,
  };
  const created = await endpoint.create(app, input);
  assert.deepEqual(Object.keys(input).map((field) => created[field]), Object.values(input));
  await rejects(endpoint.create(app, input), 409, "conflict");
  await assert.rejects(endpoint.create(app, { url, [typesField]: ["no.such"] }), (error: Json) => {
    assert.deepEqual([error.code, error.body.detail[0].loc.slice(0, 2)], [422, ["body", typesField]]);
    return true;
  });
  for (const ref of [created.id, "main"]) assert.deepEqual(await endpoint.get(app, ref), created);

  const patched = await endpoint.patch(app, "main", { disabled: true });
  assert.deepEqual([patched.disabled, patched[typesField], patched.channels], [true, [type], ["eu"]]);
  const replaced = await put(endpoint, app, "main", { url, description: "Put" });
  assert.deepEqual(
    [
      replaced.id,
      replaced.description,
      replaced.disabled,
      replaced[typesField] ?? null,
      replaced.channels ?? null,
    ],
    [created.id, "Put", false, null, null],
  );
  const second = await put(endpoint, app, "second", { url });
  assert.deepEqual(idsOf({ data: await allOf((page) => endpoint.list(app, page)) }), [second.id, created.id]);
  await endpoint.delete(app, "main");
  await rejects(endpoint.get(app, created.id), 404, "not_found");
  assert.deepEqual(idsOf(await endpoint.list(app)), [second.id]);
};

export const secretsAndHeaders: Scenario = async (session) => {
  const { svix, name, receiver } = session, { endpoint } = svix;
  const { id: app } = await svix.application.create({ name }), url = receiver.url(`/${name}/secrets`);
  const secret = `whsec_${btoa("a secret of thirty-two characters")}`, eventType = `${name}.example`;
  const { id } = await endpoint.create(app, { url, secret });
  assert.equal((await endpoint.getSecret(app, id)).key, secret);
  const rotated = await endpoint.rotateSecret(app, id, {});
  const { key } = await endpoint.getSecret(app, id);
  assert.deepEqual(rotated, endpoint.upsert ? { key } : undefined, "2.x returns the new secret");
  assert.notEqual(key, secret);

  const headers = { "X-Kept": "1", "X-Changed": "old", Authorization: "Bearer t" };
  await (endpoint.setHeaders ?? endpoint.updateHeaders).call(endpoint, app, id, { headers });
  await endpoint.patchHeaders(app, id, { headers: { "X-Changed": "new" } });
  const read = await endpoint.getHeaders(app, id);
  assert.deepEqual([read.headers, [...read.sensitive]], [{ "X-Kept": "1", "X-Changed": "new" }, [
    "Authorization",
  ]]);

  await svix.eventType.create({ name: eventType, description: "", schemas: { 1: { examples: [{ n: 1 }] } } });
  const example = await endpoint.sendExample(app, id, { eventType });
  const [arrival] = await arrivals(session, url, 1), sent = arrival!.headers;
  assert.deepEqual([arrival!.body, sent["svix-id"]], ['{"n":1}', example.id]);
  assert.deepEqual([sent["x-kept"], sent["x-changed"], sent.authorization], ["1", "new", "Bearer t"]);
  for (const signer of [key, secret]) verify(session, signer, arrival!); // the old one during its grace period
  assert.throws(() => verify(session, `whsec_${btoa("x".repeat(32))}`, arrival!), /signature/i);
};

export const portalAccess: Scenario = async ({ svix, clientOf, name, receiver }) => {
  const own = await svix.application.create({ name }), other = await svix.application.create({ name });
  const { url, token } = await svix.authentication.appPortalAccess(own.id, {});
  assert.equal(new URL(url).pathname, "/console/portal");
  const customer = clientOf(token);
  const { id } = await customer.endpoint.create(own.id, { url: receiver.url(`/${name}/unused`) });
  assert.deepEqual(idsOf(await svix.endpoint.list(own.id)), [id]);
  await rejects(customer.endpoint.list(other.id), 404, "not_found");
  await rejects(customer.application.delete(own.id), 403, "insufficient access");
  await customer.authentication.logout();
  await rejects(customer.endpoint.list(own.id), 401, "authentication_failed");
  const later = clientOf((await svix.authentication.appPortalAccess(own.id, {})).token);
  assert.equal((await later.application.get(own.id)).id, own.id);
  await svix.authentication.expireAll(own.id, {});
  await rejects(later.application.get(own.id), 401, "authentication_failed");
  if (svix.authentication.dashboardAccess) {
    const old = await svix.authentication.dashboardAccess(own.id);
    assert.deepEqual(idsOf(await clientOf(old.token).endpoint.list(own.id)), [id]);
  }
};
