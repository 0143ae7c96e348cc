import assert from "node:assert/strict";
import { withDocs } from "./with_docs.ts";

/** The pages that any release has served at `/docs/guides/NAME`. Bookmarks, alerts and clients link there. */
const FORMER_NAMES = `
  adapters audit authentication aws changelog chat clients clocks command concepts concurrency config
  conformance connections console damage delete-tenants deliveries deno-deploy deno-kv deploy deploy-deno
  durable-objects email-alerts endpoints erase event-schemas event-types export filters generated-clients
  go guarantees health java lifecycle limits logs mail monitoring move-in move-store operate order
  outages performance portal postgres postgres-hosting postgres-relay postgres-store postgres-urls
  postgres-views produce-events production python receive-and-verify rejected-events retries
  reverse-proxy scale search secrets secure settings start-deno start-node start-python svix svix-api
  svix-deliveries svix-import team tenants testing transformations troubleshoot type-files upgrade usage
  workers
`.trim().split(/\s+/);

Deno.test(
  "docs: each former URL of a page leads to a page, as HTML and as Markdown",
  withDocs(async (api) => {
    const broken = [];
    for (const name of FORMER_NAMES) {
      for (const [suffix, type] of [["", "text/html"], [".md", "text/markdown"]]) {
        let response = await api.fetch(new Request(`http://localhost/docs/guides/${name}${suffix}`));
        if (response.status === 301) {
          response = await api.fetch(new Request(`http://localhost${response.headers.get("location")}`));
        }
        await response.body.cancel();
        if (!response.ok || !response.headers.get("content-type").startsWith(type)) {
          broken.push(name + suffix);
        }
      }
    }
    assert.deepEqual(broken, []);
  }),
);
