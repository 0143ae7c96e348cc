import assert from "node:assert/strict";
import { DAY_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { iso } from "../../../../routes/server/schemas.ts";
import { failed, invalidFields, succeeded } from "../support/api.ts";
import { scene } from "./scene.ts";

Deno.test(
  "S1: a resend that would send nothing is refused",
  scene(async (s) => {
    const narrow = await s.endpoint("narrow", { channels: ["eu"] }), off = await s.endpoint("off");
    const [id] = await s.send();
    await s.patch(off, { enabled: false });
    const resend = (endpoint: string) => s.call("POST", `/msg/${id}/endpoint/${endpoint}/resend`);
    assert.match(failed(await resend(narrow.id), 400, "generic_error"), /channels/);
    assert.match(failed(await resend(off.id), 409, "conflict"), /disabled/);
    const foreign = await s.w.endpoint(await s.w.tenant(), "https://foreign.example.com/");
    failed(await resend(foreign.id), 404, "not_found");
    assert.equal(s.w.net.received.length, 1);
  }),
);

Deno.test(
  "recover sends what failed or was missed in its window, and its task can be read",
  scene(async (s) => {
    const endpoint = await s.endpoint("a"), path = `/endpoint/${endpoint.id}/recover`;
    s.w.net.at(endpoint.url, (_, nth) => nth === 3 || nth > 4 ? 200 : 500);
    await s.send();
    const [failing] = await s.send(), since = iso(s.w.now());
    await s.send();
    await s.send();
    const left = iso(s.w.now());
    await s.w.advance(10);
    const task = succeeded(await s.call("POST", path, { since, until: left }), 202);
    assert.deepEqual([task.status, task.task], ["running", "endpoint.recover"]);
    assert.match(task.id, /^qtask_[A-Za-z0-9]{27}$/);
    await s.w.advance(1_000);
    assert.deepEqual(s.w.net.received.slice(4).map(({ id }) => id.slice(-26)), [failing!.slice(-26)]);

    await s.patch(endpoint, { enabled: false });
    const [missed] = await s.send(), later = { since: iso(s.w.now()), until: null };
    failed(await s.call("POST", path, later), 409, "conflict");
    await s.patch(endpoint, { enabled: true });
    succeeded(await s.call("POST", path, later), 202);
    await s.w.advance(20_000);
    assert.equal(s.w.net.received.filter(({ id }) => id.endsWith(missed!.slice(-26))).length, 1);

    const read = (id: string, key = s.token) => s.api.call("GET", `/api/v1/background-task/${id}`, { key });
    const { status, data } = succeeded(await read(task.id));
    assert.deepEqual([status, data], ["finished", { messagesSent: 1 }]);
    const stranger = await s.api.key({ level: "partner", partner_id: await s.w.partner() });
    failed(await read(task.id, stranger.secret), 404, "not_found");
    for (const id of ["x", `qtask_${"z".repeat(27)}`]) failed(await read(id), 404, "not_found");

    const ago = (ms: number) => iso(s.w.now() - ms);
    assert.deepEqual(invalidFields(await s.call("POST", path, { since: ago(15 * DAY_MS) })), ["body.since"]);
    assert.deepEqual(invalidFields(await s.call("POST", path, { since: ago(0), until: since })), [
      "body.until",
    ]);
    succeeded(await s.call("POST", path, { since: ago(14 * DAY_MS + MINUTE_MS) }), 202);
    await s.w.advance(1_000);
  }),
);
