/** Code that would send a wrong request fails, and corrected code repairs what the receiver has refused. */
import assert from "node:assert/strict";
import type { Json } from "../../../routes/api/support.ts";
import { returning, scene, URL } from "./support.ts";

const WRONG = [
  '{ body: new Date(0).toLocaleDateString("en-GB", { timeZone: "Europe/Berln" }) }',
  '{ body: (1).toLocaleString("xx") }',
  '{ body: event.data, url: "https://other.example.com/" }',
  '{ body: event.data, method: "PUT" }',
  '{ body: event.data, skip: "internal" }',
  '{ body: "a,b", contentType: "csv" }',
];

for (const result of WRONG) {
  Deno.test(
    `code fails, and its event waits: ${result}`,
    scene(async ({ w, tenant, set, bodies }) => {
      await set(returning(result));
      await w.done(w.append(tenant, [{ data: { n: 1 } }]));
      assert.deepEqual(bodies(), []);
      await set(returning("{ body: event.data }"));
      await w.settle();
      assert.deepEqual(bodies(), ['{"n":1}']);
    }),
  );
}

Deno.test(
  "O3: a person's resend runs the current code, unless an attempt has succeeded",
  scene(async ({ w, tenant, base, path, call, set, bodies }) => {
    await set(returning("{ body: [1] }"));
    w.net.at(URL, 400);
    const [event] = await w.done(w.append(tenant));
    async function resent(): Promise<string> {
      await call("POST", `${base}/replay`, { event_ids: [event!.id] });
      await w.settle();
      return bodies().at(-1)!;
    }
    await set(returning("{ body: [2] }"));
    await w.advance(600_000);
    assert.deepEqual([...new Set(bodies())], ["[1]"], "retries send what the first attempt sent");
    assert.equal(await resent(), "[2]");

    await call("DELETE", path);
    assert.equal(JSON.parse(await resent()).id, event!.id);
    await w.advance(600_000);
    assert.equal(JSON.parse(bodies().at(-1)!).id, event!.id, "the resend's retries keep the envelope");

    await set(returning("{ body: [3] }"));
    w.net.at(URL, 204);
    assert.equal(await resent(), "[3]");
    await set(returning("{ body: [4] }"));
    assert.equal(await resent(), "[3]");

    const attempts = (await call("GET", `${base}/deliveries?limit=100`)).data.toReversed();
    const shown = [];
    for (const { id } of attempts) {
      shown.push((await call("GET", `${base}/deliveries/${id}`)).transformed as Json);
    }
    assert.deepEqual(
      shown.map((one) => one?.body ?? "envelope"),
      bodies().map((body) => body[0] === "[" ? body : "envelope"),
    );
  }),
);
