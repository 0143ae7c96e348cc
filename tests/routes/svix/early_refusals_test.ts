import assert from "node:assert/strict";
import { refuseEarly } from "../../../routes/app.ts";
import { dialectAt } from "../../../routes/server/dialects/dialect.ts";
import { withSvixApi } from "./support/api.ts";

Deno.test(
  "a request that is refused before it has a route gets the error body of the API that it is for",
  withSvixApi(async ({ rows, services }) => {
    const refused = async (status: 400 | 429, target: string) => {
      const response = refuseEarly(status, "GET", services, dialectAt(rows, target));
      assert.deepEqual([response.status, response.headers.has("retry-after")], [status, status === 429]);
      return await response.json();
    };
    for (const target of ["/api/v1/app/../x", "/api/v1?a", "http://localhost/api/v1/app"]) {
      const { code, detail } = await refused(400, target);
      assert.equal(code, "generic_error");
      assert.match(detail, /backslash/);
      assert.equal((await refused(429, target)).code, "rate_limit");
    }
    for (const target of ["/v1/..", "/api/v10", "/?/api/v1/", "*"]) {
      assert.equal((await refused(429, target)).error.code, "rate_limited");
    }
  }),
);
