/** A correction is tried at once, also when it comes through Svix's API or a configuration. */
import assert from "node:assert/strict";
import { expecting } from "../../../e2e/process/support/api.ts";
import { hosted } from "../../../support/hosted.ts";
import { eventually } from "../../../support/within.ts";

Deno.test("a URL that Svix's API or config apply corrects gets the waiting event", async () => {
  await using h = await hosted({ PM_SVIX_API: "on", PM_RETRY_SCHEDULE: "1h" });
  const apply = (path: string) =>
    expecting(
      200,
      h.call("POST", "/v1/config/apply", {
        entries: [{
          section: "endpoints",
          name: "crm",
          settings: { url: h.receiver.url(path), events: ["*"], secret: `whsec_${"A".repeat(32)}` },
        }],
      }),
    );
  h.down.add("acme");
  const own = await h.endpoint("acme");
  await apply("/acme");
  const [{ id: shared }] = (await h.get("/v1/webhooks")).data;
  await h.send("acme");
  for (const id of [own, shared]) {
    await eventually(
      "the event fails",
      async () => (await h.get(`/v1/webhooks/${id}`)).backlog.in_backoff === 1,
    );
  }
  await expecting(200, h.call("PATCH", `/api/v1/app/acme/endpoint/${own}`, { url: h.receiver.url("/svix") }));
  await apply("/config");
  await eventually("it arrives at both", () => h.receiver.accepted().length === 2);
  assert.deepEqual(h.receiver.accepted().map(({ path }) => path).sort(), ["/config", "/svix"]);
});
