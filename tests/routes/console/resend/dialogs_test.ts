/** The Resend and Cancel dialogs act once, on what they have counted. */
import assert from "node:assert/strict";
import { jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { withApi } from "../../api/support.ts";
import { inPortal, URL } from "../backlog/support.ts";
import { errorAt, formOf, submit } from "../management/support.ts";
import { seed } from "../seed.ts";
import { type Got, signedIn } from "../support.ts";

const countOf = ({ text }: Got): number => Number(/data-count="(\d+)"/.exec(text)?.[1]);
const stateOf = ({ text }: Got): string | undefined => /data-resend="(\w+)"/.exec(text)?.[1];
const isBlocked = ({ text }: Got): boolean => / disabled\b[^>]*data-count/.test(text);

Deno.test(
  "resend dialog: delivered events are counted first, queued once, and shown as progress",
  withApi(async (api) => {
    const base = `/console/endpoints/${(await seed(api.services)).endpoints.healthy.id}`;
    const visitor = await signedIn(api, (await api.key()).secret);
    const path = `${base}/resend?since=2026-10-09T11:00&until=2026-10-09T12:30`;
    const dialog = await visitor.get(`${path}&status=delivered`),
      empty = await visitor.get(`${path}&status=dead`);
    assert.deepEqual([dialog, empty].map((page) => [countOf(page), isBlocked(page)]), [[40, false], [
      0,
      true,
    ]]);
    for (const [field, text] of Object.entries({ until: "2026-10-09T10:00", event_ids: "x".repeat(257) })) {
      const refused = await submit(visitor, dialog, { [field]: text });
      assert.deepEqual([refused.status, formOf(refused).fields[field]], [400, text]);
      assert.notEqual(errorAt(refused, field), "");
    }
    const { location } = await submit(visitor, dialog);
    api.now += 1_000;
    assert.equal((await submit(visitor, dialog)).location, location, "sent twice");
    const jobs = await Array.fromAsync(api.kv.list({ prefix: jobKeys.jobs() }));
    assert.equal(jobs.flatMap(({ value }) => value.kind === "deliver" ? value.items : []).length, 40);
    assert.match((await visitor.get(location!)).text, /<progress max="40" value="0"/);
  }),
);

Deno.test(
  "cancel dialog: neither an uncounted selection nor a later event is cancelled",
  inPortal(async ({ w, visitor, id, send }) => {
    const open = (query = "") => w.done(visitor.get(`/console/endpoints/${id}/cancel${query}`));
    await send(3, 500);
    const widened = await w.done(submit(visitor, await open("?until=2020-01-01"), { range: "" }));
    assert.deepEqual([widened.status, countOf(widened)], [200, 3]);
    await w.advance(1_000);
    await send(2, 500);
    assert.match((await w.done(submit(visitor, widened))).location!, /done=cancel&events=3$/);
    assert.equal(countOf(await open()), 2);
  }),
);

Deno.test(
  "resend dialog: a disabled endpoint blocks it, and its progress can be paused and resumed",
  inPortal(async ({ w, visitor, id, send, call, base }) => {
    const own = `/console/endpoints/${id}`, get = (path: string) => w.done(visitor.get(path));
    await call("PATCH", base, { enabled: false });
    await send(3, 200);
    const blocked = await get(`${own}/resend`), refused = await w.done(submit(visitor, blocked));
    assert.deepEqual([countOf(blocked), isBlocked(blocked), refused.status], [3, true, 409]);
    await call("PATCH", base, { enabled: true, paused: true });
    await w.done(submit(visitor, refused));
    const [action] = /\/recoveries\/rec_\w+/.exec((await get(own)).text)!;
    for (const state of ["paused", "running"]) {
      await w.done(visitor.post(own + action, { state }));
      assert.equal(stateOf(await get(own)), state);
    }
    await call("PATCH", base, { paused: false });
    await w.advance(10_000);
    assert.deepEqual([stateOf(await get(own)), w.net.to(URL).length], ["done", 3]);
  }),
);

Deno.test(
  "incident dialog: covers any number of endpoints, skips disabled and deleted ones, and reaches no other tenant's",
  inPortal(async ({ w, visitor, tenant, id, send, call }) => {
    await call("PATCH", `/v1/tenants/${tenant.id}`, {
      policy: { max_endpoints: 61, endpoint_events: false },
    });
    const foreign = await w.endpoint(await w.tenant(), `${URL}-foreign`), ids: string[] = [];
    for (let i = 0; i < 60; i++) {
      ids.push((await w.endpoint(tenant, `${URL}${i}`, { retry_schedule: [3_600] })).id);
      w.net.at(`${URL}${i}`, 502);
    }
    await send(1, 502);
    const path = `/console/${tenant.id}/resend`;
    const open = (...ids: string[]) => w.done(visitor.get(`${path}?webhook_id=${ids.join("&webhook_id=")}`));
    const mixed = await open(id, foreign.id, ids[0]!);
    assert.deepEqual([countOf(mixed), mixed.text.includes("-foreign")], [2, false]);
    assert.equal((await w.done(visitor.post(path, { webhook_id: foreign.id }))).status, 404);
    assert.equal((await w.done(visitor.post(path))).status, 400);
    const dialog = await open(...ids, id);
    await call("DELETE", `/v1/webhooks/${ids[0]}`);
    await call("PATCH", `/v1/webhooks/${ids[1]}`, { enabled: false });
    assert.match((await w.done(submit(visitor, dialog))).location!, /events=59&skipped=2$/);
    await w.advance(10_000);
    assert.equal(w.net.to(`${URL}59`).length, 2);
  }),
);
