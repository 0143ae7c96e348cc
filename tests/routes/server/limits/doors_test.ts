/** What a request without a key costs: pages are made once, bodies have limits of their door, guesses end. */
import assert from "node:assert/strict";
import { FAILED_AUTH_PER_MINUTE } from "../../../../actors/ingest/rate_limiter.ts";
import { MAX_BODY_BYTES } from "../../../../lib/limits.ts";
import { realTimers, type Timers } from "../../../../lib/runtime/ports.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import { MAX_OPEN_FORM_BYTES } from "../../../../routes/server/body.ts";
import type { Kept } from "../../../../routes/server/kept.ts";
import { RATE_LIMITED_PAUSE_MS } from "../../../../routes/server/stages/answer.ts";
import { Visitor } from "../../console/support.ts";
import { refused, withApi } from "../../api/support.ts";
import { withDocs } from "../../docs/with_docs.ts";

const FORM = "application/x-www-form-urlencoded";

/** A body without a declared length, that says whether anybody has read it. */
function watched(bytes: number) {
  let read = 0;
  const body = new ReadableStream<Uint8Array>({
    pull(controller) {
      if (read >= bytes) return controller.close();
      controller.enqueue(new Uint8Array(1_024).fill(97));
      read += 1_024;
    },
  }, { highWaterMark: 0 });
  return { body, read: () => read };
}

Deno.test(
  "doors: what anybody may ask for is made once, compressed once, and answered 304 to who has it",
  withDocs(async (api) => {
    for (
      const path of [
        "/openapi.json",
        "/docs",
        "/docs/api",
        "/docs/operate/secure",
        "/console/assets/console.css",
      ]
    ) {
      const ask = (headers: Record<string, string>) => api.fetch(new Request(`http://a${path}`, { headers }));
      const plain = await ask({}), text = await plain.text(), etag = plain.headers.get("etag")!;
      assert.match(etag, /^W\/"[0-9a-f]{16}"$/, path);
      assert.equal(plain.headers.get("content-encoding"), null);
      const small = await ask({ "accept-encoding": "br, gzip;q=0.8" });
      assert.equal(small.headers.get("content-encoding"), "gzip");
      assert.equal(small.headers.get("vary"), "accept-encoding");
      const unzipped = small.body!.pipeThrough(new DecompressionStream("gzip"));
      assert.equal(await new Response(unzipped).text(), text, path);
      const none = await ask({ "accept-encoding": "gzip;q=0" });
      assert.equal(none.headers.get("content-encoding"), null);
      await none.body?.cancel();
      const known = await ask({ "if-none-match": `"other", ${etag}` });
      assert.deepEqual([known.status, known.body], [304, null], path);
      assert.match(known.headers.get("request-id")!, /^req_/);
    }
    for (const path of ["/openapi.json", "/docs"]) {
      const { handler } = api.rows.find((row) => row.path === path)!;
      const made = async () => (await handler({ services: api.services } as never) as { kept: Kept }).kept;
      assert.equal(await made(), await made(), path);
    }
  }),
);

Deno.test(
  "doors: the sign-in page shows each browser its own form, and what it is given as text",
  withApi(async (api) => {
    const one = new Visitor(api), other = new Visitor(api);
    const first = await one.get(
      `/console/sign-in?next=${encodeURIComponent('/console/find?id="><b>{csrf}')}`,
    );
    await other.get("/console/sign-in");
    assert.notEqual(one.csrf, other.csrf);
    assert.match(first.text, /name="next" value="\/console\/find\?id=&quot;&gt;&lt;b&gt;\{csrf\}"/);
    assert.match((await other.get("/console/sign-in?ended=1")).text, /Your session has expired/);
    assert.doesNotMatch((await other.get("/console/sign-in")).text, /Your session has expired|\{[a-z]+\}/);
    const failed = await other.post("/console/sign-in", { key: "x", next: "/console" });
    assert.equal(failed.status, 401);
    assert.match(failed.text, /This is not a key of this service/);
  }),
);

Deno.test(
  "doors: each takes a body of its own size, and none reads that of a stranger",
  withApi(async (api) => {
    const post = async (path: string, headers: Record<string, string>, bytes: number) => {
      const { body, read } = watched(bytes);
      const response = await api.fetch(
        new Request(`http://api.pylota.dev${path}`, { method: "POST", headers, body }),
      );
      await response.body?.cancel();
      return { status: response.status, read: read() };
    };
    const wrong = { authorization: "Bearer pmk_test_x", "content-type": "application/json" };
    assert.deepEqual(await post("/v1/tenants", wrong, MAX_BODY_BYTES), { status: 401, read: 0 });
    const bare = { "content-type": FORM, "sec-fetch-site": "same-origin" };
    assert.deepEqual(await post("/console/sign-in", bare, MAX_BODY_BYTES), { status: 403, read: 0 });
    const visitor = new Visitor(api);
    await visitor.get("/console/sign-in");
    const cookie = [...visitor.cookies].map((pair) => pair.join("=")).join("; ");
    const long = await post("/console/sign-in", { ...bare, cookie }, MAX_BODY_BYTES);
    assert.equal(long.status, 413);
    assert.ok(long.read <= MAX_OPEN_FORM_BYTES + 1_024, `${long.read} bytes were read`);
  }),
);

/** A refusal for its rate is held back for a moment, which this test need not wait for. */
const withoutPause: Timers = {
  ...realTimers,
  after: (ms, run) => realTimers.after(ms === RATE_LIMITED_PAUSE_MS ? 0 : ms, run),
};

let reads = 0;
const counting = (kv: Deno.Kv): Kv =>
  new Proxy(kv, {
    get(target, name) {
      if (name === "get") reads++;
      const member = Reflect.get(target, name);
      return typeof member === "function" ? member.bind(target) : member;
    },
  }) as unknown as Kv;

Deno.test(
  "doors: guesses at keys soon cost the store nothing, and a key in use goes on",
  withApi(async (api) => {
    const { secret } = await api.key(), address = "192.0.2.66";
    const guess = (i: number) => secret.replace(/_test_.{16}_/, `_test_${String(i).padStart(16, "0")}_`);
    const ask = (key: string) => api.call("GET", "/v1/keys", { key, address });
    assert.equal((await ask(secret)).status, 200);
    for (let i = 0; i < 2 * FAILED_AUTH_PER_MINUTE; i++) await ask(guess(i));
    await api.idle(); // it reads in the background
    const before = reads;
    for (let i = 0; i < 20; i++) refused(await ask(guess(1_000 + i)), 429, "rate_limited");
    assert.equal(reads, before);
    assert.equal((await ask(secret)).status, 200);
  }, { wrap: counting, timers: withoutPause }),
);
