/** A Worker on a route with a path, such as `example.com/hooks/*`. */
import assert from "node:assert/strict";
import { Visitor } from "../../routes/console/support.ts";
import { makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { FIRST_KEY } from "../../e2e/process/support/process.ts";
import { freePort } from "../../support/free_port.ts";
import { within } from "../../support/within.ts";
import { onWorkers } from "./support/service.ts";

Deno.test("workers: the API and the console work under the path of PM_PUBLIC_URL", async () => {
  const PM_PORT = String(freePort()), origin = `http://127.0.0.1:${PM_PORT}`;
  await using service = await onWorkers({ PM_PORT, PM_PUBLIC_URL: `${origin}/hooks` });
  const tenant = await makeTenant(service.call, "acme");
  for (const n of ["read at once", "streamed".repeat(5_000)]) {
    const { body, text } = await service.call("POST", "/hooks/v1/events", {
      tenant,
      type: TYPE,
      data: { n },
    });
    assert.ok(body.event, text);
  }
  const visitor = new Visitor({
    fetch: (request) => within(request.url, fetch(request, { redirect: "manual" })),
  }, `${origin}/hooks`);
  assert.equal((await visitor.signIn(FIRST_KEY)).location, "/hooks/console");
  // Without TLS, a service at the host's root has a cookie of the same name.
  const cookie = `pm_session=${visitor.cookies.get("pm_session")}; pm_session=${"a".repeat(32)}`;
  assert.match(
    (await visitor.get("/console/platform", { cookie })).text,
    /action="\/hooks\/console\/sign-out"/,
  );
});
