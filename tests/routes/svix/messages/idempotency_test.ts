import assert from "node:assert/strict";
import { redeemPortalLink } from "../../../../actors/accounts/portal/portal.ts";
import { HOUR_MS } from "../../../../lib/limits.ts";
import { realTimers } from "../../../../lib/runtime/ports.ts";
import { FIRST_RESPONSE_TTL_MS } from "../../../../lib/store/ends.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import { FIRST_RESPONSE_LEASE_MS } from "../../../../actors/idempotency/claims.ts";
import { svixRoute } from "../../../../routes/svix/dialect/route.ts";
import { URL_OK } from "../../api/support.ts";
import { eventually } from "../../../support/within.ts";
import { failed, succeeded, withSvixApi } from "../support/api.ts";
import { keyed, MESSAGE, messageCount, rowsOf, send, withSecondInstance } from "./support.ts";

const MSG = "/app/acme/msg";

/** A key that an SDK generated takes a path of its own. */
for (const key of ["auto_1", "k".repeat(2_000)]) {
  Deno.test(
    `a message under the key ${
      key.slice(0, 6)
    } is created once for a token and URL, whatever a repeat's body is`,
    withSvixApi(async (api) => {
      await api.app("acme");
      succeeded(await keyed(api, key, MSG, { eventType: "a" }), 422);
      const message = { ...MESSAGE, eventId: "e", channels: ["c"] },
        first = await keyed(api, key, MSG, message);
      succeeded(first, 202);
      const repeats = [message, MESSAGE, { ...MESSAGE, eventType: "webhook.test" }, { eventType: "a" }, "{"];
      for (const body of repeats) {
        api.now += 60_000;
        const { status, text } = await keyed(api, key, MSG, body);
        assert.deepEqual([status, text], [202, first.text]);
      }
      failed(await keyed(api, `${key}2`, MSG, message), 409, "conflict");
      assert.equal(await messageCount(api), 1);
      await keyed(api, key, MSG, MESSAGE, (await api.key()).secret);
      await keyed(api, key, `${MSG}?with_content=false`, MESSAGE);
      api.now += FIRST_RESPONSE_TTL_MS;
      await keyed(api, key, MSG, MESSAGE);
      assert.equal(await messageCount(api), 4);
    }),
  );

  Deno.test(
    `concurrent requests to two instances under the key ${key.slice(0, 6)} get one response`,
    withSvixApi(async (api) => {
      await api.app("acme");
      const calls: [path: string, body: object, status: number][] = [
        [MSG, MESSAGE, 202],
        [MSG, { ...MESSAGE, eventId: "e" }, 202],
        ["/app", { name: "A" }, 201],
      ];
      await withSecondInstance(api, async (second) => {
        for (const [i, [path, body, status]] of calls.entries()) {
          const answers = await Promise.all(
            [api, api, second, second].map((one) => keyed(one, key + i, path, body)),
          );
          for (const answer of answers) {
            assert.deepEqual([answer.status, answer.text], [status, answers[0]!.text]);
          }
        }
      });
      assert.equal(await messageCount(api), 2);
      assert.equal((await rowsOf(api, "tenant")).length, 2);
    }),
  );
}

Deno.test(
  "another instance repeats a message's first response byte for byte",
  withSvixApi(async (api) => {
    await api.app("acme");
    const bodies = [
      '{"eventType":"a","payload":{\r\n "ä😀" : "\\u0000", "a": 1.0, "b": 12345678901234567890 }}',
      '{"eventType":"a","payload":{ },"tags":["t"]}',
      { ...MESSAGE, transformationsParams: { rawPayload: "\ufeff\0\n" } },
    ];
    await withSecondInstance(api, async (second) => {
      for (const [i, body] of bodies.entries()) {
        const first = await keyed(api, `auto_${i}`, MSG, body);
        const { status, text } = await keyed(second, `auto_${i}`, MSG, body);
        assert.deepEqual([status, text], [202, first.text]);
      }
    });
  }),
);

const calls = { reads: 0, commits: 0 };
const counting = (kv: Deno.Kv): Kv =>
  new Proxy(kv, {
    get(_, name: "get") {
      if (name === "get") calls.reads++;
      if (name as string === "atomic") {
        return () => {
          const atomic = kv.atomic(), commit = atomic.commit.bind(atomic);
          return Object.assign(atomic, { commit: () => (calls.commits++, commit()) });
        };
      }
      return kv[name]?.bind(kv);
    },
  });

Deno.test(
  "a generated key costs a message no read and no commit, and a get-or-create of what exists no commit",
  withSvixApi(async (api) => {
    const getOrCreate = (key: string) =>
      keyed(api, key, "/app?get_if_exists=true", { name: "A", uid: "acme" });
    const created = succeeded(await getOrCreate("auto_1"), 201);
    await send(api);
    await send(api);
    await api.idle();
    Object.assign(calls, { reads: 0, commits: 0 });
    succeeded(await keyed(api, "auto_2", MSG, MESSAGE), 202);
    assert.deepEqual(calls, { reads: 0, commits: 1 });
    succeeded(await getOrCreate("auto_3"), 200);
    assert.deepEqual(succeeded(await getOrCreate("auto_1"), 201), created);
    assert.equal(calls.commits, 1);
  }, { wrap: counting }),
);

const secretRoute = (handler: () => Promise<object>) =>
  svixRoute({
    method: "POST",
    path: "/api/v1/secret",
    permission: "webhooks:manage",
    scope: { by: "caller" },
    summary: "Returns a secret.",
    status: 200,
    handler: async () => ({ body: await handler() }),
  });

Deno.test(
  "any other POST keeps its first 2xx for 12 hours, whole and not in the clear",
  () => {
    let runs = 0;
    return withSvixApi(async (api) => {
      const call = () => keyed(api, "k", "/secret", {});
      failed(await call(), 500, "server_error");
      const first = succeeded(await call());
      assert.deepEqual(succeeded(await call()), first);
      assert.deepEqual(succeeded(await keyed(api, "k", "/secret", "{")), first);
      const stored = JSON.stringify([await rowsOf(api, "idem"), await rowsOf(api, "idem_chunk")]);
      assert.ok(stored.length > 100_000 && !stored.includes("top secret") && !stored.includes(api.token));
      api.now += FIRST_RESPONSE_TTL_MS;
      assert.equal(succeeded(await call()).run, first.run + 1);
    }, {
      extra: [
        secretRoute(() =>
          runs++ === 0
            ? Promise.reject(new Error("broken"))
            : Promise.resolve({ run: runs, secret: "top secret", long: "ä".repeat(60_000) })
        ),
      ],
    })();
  },
);

Deno.test(
  "a repeated portal call gets the first response while that works, and a token's own calls have keys, too",
  withSvixApi(async (api) => {
    await api.app("acme");
    const access = async () =>
      succeeded(await keyed(api, "k", "/auth/app-portal-access/acme", { expiry: 3_600 }));
    const first = await access();
    assert.deepEqual(await access(), first);
    const create = () => keyed(api, "k", "/app/acme/endpoint", { url: URL_OK }, first.token);
    assert.deepEqual(succeeded(await create(), 201), succeeded(await create(), 201));
    const link = new URL(first.url).searchParams.get("token")!;
    assert.ok(await redeemPortalLink({ ...api.services, pepper: api.services.config.keyPepper }, link));
    const second = await access();
    assert.notEqual(second.url, first.url);
    assert.deepEqual(await access(), second);
    api.now += HOUR_MS;
    succeeded(await api.svix("GET", "/app/acme", undefined, (await access()).token));
  }),
);

Deno.test(
  "a repeat waits for a first request on another instance, and takes over when that one's lease has ended",
  () => {
    const stuck = Promise.withResolvers<object>();
    let started = false;
    return withSvixApi(async (api) => {
      const first = keyed(api, "k", "/secret", {});
      await eventually("the first one runs", () => started);
      let polls = 0;
      await withSecondInstance(api, async (second) => {
        const repeat = keyed(second, "k", "/secret", {});
        await eventually("the repeat waits", () => polls > 1);
        second.now += FIRST_RESPONSE_LEASE_MS;
        assert.deepEqual(succeeded(await repeat), { by: "second" });
      }, {
        extra: [secretRoute(() => Promise.resolve({ by: "second" }))],
        timers: {
          ...realTimers,
          after: (ms, run) => (ms > 0 && ms < 1_000 && polls++, realTimers.after(ms, run)),
        },
      });
      stuck.resolve({ by: "first" });
      await first;
      assert.deepEqual(succeeded(await keyed(api, "k", "/secret", {})), { by: "second" });
    }, { extra: [secretRoute(() => (started = true, stuck.promise))] })();
  },
);
