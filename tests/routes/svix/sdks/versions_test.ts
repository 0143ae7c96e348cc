/** Responses that depend on the calling SDK. The life cycles beside this file run the real SDKs. */
import assert from "node:assert/strict";
import { type Answer, URL_OK } from "../../api/support.ts";
import { type AppApi, pathOf, withApp } from "../endpoints/support.ts";
import { succeeded } from "../support/api.ts";

const ORIGIN = new URL(URL_OK).origin;

/** @param sdk such as `1.44.0/go` */
function callAs(api: AppApi, sdk: string, more: Record<string, string> = {}) {
  const headers = { "user-agent": `svix-libs/${sdk}`, ...more };
  return (method: string, path: string, body?: unknown): Promise<Answer> =>
    api.call(method, `/api/v1${path}`, { key: api.token, body, headers });
}

Deno.test(
  "a rotation returns the secret to SDKs from 2.7 on, also on a repeat, and 204 to earlier ones",
  withApp(async (api) => {
    const secret = `/app/acme/endpoint/${(await api.create()).id}/secret`;
    for (const sdk of ["2.7.0/python python/3.13.1", "2.10.0-rc.1/go/suffix go/go1.26", "3.0.0/java"]) {
      const call = callAs(api, sdk, { "idempotency-key": sdk });
      const rotated = succeeded(await call("POST", `${secret}/rotate`, {}));
      assert.deepEqual(succeeded(await call("POST", `${secret}/rotate`, {})), rotated);
      assert.deepEqual(succeeded(await call("GET", secret)), rotated);
    }
    for (const sdk of ["1.99.1/java jre/17", "2.6.2/csharp", "unknown"]) {
      succeeded(await callAs(api, sdk)("POST", `${secret}/rotate`, {}), 204);
    }
  }),
);

Deno.test(
  "the health check has the report of Svix's server, and no body for an SDK",
  withApp(async (api) => {
    const ok = { status: "ok" };
    assert.deepEqual(succeeded(await api.call("GET", "/api/v1/health")), {
      database: ok,
      queue: ok,
      cache: ok,
    });
    succeeded(await callAs(api, "1.99.1/java jre/17")("GET", "/health"), 204);
  }),
);

Deno.test(
  "only SDKs that refuse unknown fields get no newer ones, and users' own keys stay",
  withApp(async (api) => {
    const metadata = { throttleRate: "1", url: "a|b" };
    await api.create({ metadata, throttleRate: 5, eventTypes: ["order.paid"] });
    const strict = ["1.39.0/go", "1.56.0/go", "1.39.0/java", "1.59.2/java"];
    for (const sdk of [...strict, "1.38.0/go", "1.57.0/go", "1.60.0/java", "2.44.0/go", "1.44.0/python"]) {
      const [shown] = succeeded(await callAs(api, sdk)("GET", "/app/acme/endpoint")).data;
      assert.deepEqual([shown.rateLimit, shown.filterTypes, shown.metadata], [5, ["order.paid"], metadata]);
      for (const field of ["throttleRate", "eventTypes"]) {
        assert.equal(field in shown, !strict.includes(sdk), sdk);
      }
    }
  }),
);

Deno.test(
  "a URL is shown normalised, for Java as a valid URI, and writing it back changes nothing",
  withApp(async (api) => {
    const cases: [typed: string, normalised: string, inJava?: string][] = [
      ["", "/"],
      [":443/a/../b", "/b"],
      ["/hooks/{id}", "/hooks/%7Bid%7D"],
      ["/a[0]|100%/%41", "/a[0]|100%/%41", "/a%5B0%5D%7C100%25/%41"],
      ["/?a[]={b}&c=^`", "/?a[]={b}&c=^`", "/?a[]=%7Bb%7D&c=%5E%60"],
    ];
    for (const [typed, normalised, inJava = normalised] of cases) {
      const endpoint = await api.create({ url: ORIGIN + typed }), path = `/app/acme/endpoint/${endpoint.id}`;
      const stored = (await api.v1("GET", pathOf(endpoint))).url;
      for (const [sdk, expected] of [["1.99.1/go", normalised], ["1.99.1/java", inJava]] as const) {
        const call = callAs(api, sdk), { url } = succeeded(await call("GET", path));
        assert.equal(url, ORIGIN + expected);
        for (const method of ["PUT", "PATCH"]) succeeded(await call(method, path, { url }));
        assert.equal((await api.v1("GET", pathOf(endpoint))).url, stored);
      }
    }
  }),
);
