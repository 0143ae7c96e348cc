/** The side thread of a real process reads an OpenAPI document, although it has no permissions. */
import assert from "node:assert/strict";
import { expecting, makeApi } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../../e2e/process/support/process.ts";

Deno.test("a running service imports YAML, and names the line of a fault", async () => {
  await using place = await makePlace({ PM_SVIX_API: "on" });
  await using _service = await startService(place.env);
  const api = makeApi(place.env.PM_PORT!, FIRST_KEY);
  const importing = (specRaw: string) => api("POST", "/api/v1/event-type/import/openapi", { specRaw });
  const { data } = await expecting(200, importing("webhooks:\n  order.paid:\n    post: {}\n"));
  assert.deepEqual(data.modified, ["order.paid"]);
  assert.match((await expecting(422, importing("webhooks:\n  a: ["))).detail[0].msg, /line 2/);
});
