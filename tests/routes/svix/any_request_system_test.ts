/**
 * Sends every row of `/api/v1` requests that are almost right, at things that exist. There is never a 500, each
 * response has its row's form, and a refused request changes nothing.
 */
import assert from "node:assert/strict";
import * as z from "zod";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { svixRoutes } from "../../../routes/svix/all.ts";
import { createApplication, SVIX_ON } from "../server/isolation/svix_applications.ts";
import { rowsOf, withWatchedApi } from "../server/isolation/watched_api.ts";
import { spoilt } from "../api/requests/from_schema.ts";
import { fc, runs } from "../../support/runs.ts";
import { eventually } from "../../support/within.ts";
import { rowViolations } from "./sdks/contracts.ts";
import { svixRequest } from "./support/requests.ts";

Deno.test(
  "every row of /api/v1 under requests with one odd field: no 500, its declared form, and a refusal changes nothing",
  withWatchedApi(async (api) => {
    const { secret: key } = await api.key(), { forms: [names] } = await createApplication(api, key, "fuzzed");
    // A DELETE has no body, and would remove what the other rows name.
    for (const row of svixRoutes.filter(({ method }) => method !== "DELETE")) {
      const { method, path, body: good } = svixRequest(row, names, api.now);
      const { properties = {} } = z.toJSONSchema(row.body!, { io: "input", unrepresentable: "any" });
      const fields = [...Object.keys(properties), ...Object.keys(row.query), "unknown"];
      const change = fc.tuple(fc.constantFrom(...fields), spoilt(fc.constantFrom("a", ["a"], { a: "b" }, 1)));
      for (const [field, value] of await fc.sample(change, runs(2 * fields.length))) {
        const query = new URLSearchParams(field in row.query ? { [field]: JSON.stringify(value) ?? "" } : {});
        const url = `http://api.pylota.dev${path}?${query}`;
        const body = method === "GET" ? null : JSON.stringify({ ...good as object, [field]: value });
        const what = `${method} ${url.slice(0, 500)} ${body?.slice(0, 500)}`, before = await rowsOf(api);
        const response = await api.fetch(
          new Request(url, {
            method,
            headers: { authorization: `Bearer ${key}`, "content-type": "application/json" },
            body,
          }),
        );
        const { status, headers } = response, text = await response.text();
        assert.ok(status < 500, `${what}: ${api.lines.slice(-2)}`);
        const contentType = headers.get("content-type");
        assert.deepEqual(rowViolations({ method, path, status, contentType, text }), [], what);
        if (status >= 400) assert.equal(await rowsOf(api), before, `${what} has an effect`);
        const running = { prefix: recoveryKeys.allRunning() };
        await eventually("recoveries end", async () => (await api.kv.list(running).next()).done);
        await api.idle();
      }
    }
  }, SVIX_ON),
);
