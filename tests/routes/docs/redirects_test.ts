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

/** The pages that 0.14.0 served beside those. */
const PAGES_OF_0_14 = {
  start: `concepts production`,
  guides: `payload-versions sources`,
  operate:
    `audit backups clocks command config console damage deno-deploy deploy-deno deploy export health logs
    monitoring move-store outages postgres-hosting postgres-relay postgres-store reverse-proxy scale
    search secrets secure team troubleshoot upgrade workers`,
  reference: `alerts clients command-line concurrency connections console deliveries destinations endpoints
    event-types files guarantees limits operations outbox performance platforms postgres-urls
    postgres-views security settings sizing sources statuses svix-api svix-differences telemetry
    transformations`,
};

const FORMER_PATHS = [
  ...FORMER_NAMES.map((name) => `/docs/guides/${name}`),
  ...Object.entries(PAGES_OF_0_14).flatMap(([folder, names]) =>
    names.split(/\s+/).map((name) => `/docs/${folder}/${name}`)
  ),
];

Deno.test(
  "docs: each former URL leads to a page in at most one redirect, and to a heading that the page has",
  withDocs(async (api) => {
    const broken = [];
    for (const path of FORMER_PATHS) {
      for (const [suffix, type] of [["", "text/html"], [".md", "text/markdown"]]) {
        let url = new URL(`http://localhost${path}${suffix}`), response = await api.fetch(new Request(url));
        if (response.status === 301) {
          url = new URL(response.headers.get("location"), url);
          response = await api.fetch(new Request(url.origin + url.pathname));
        }
        const text = await response.text();
        const hasHeading = url.hash === "" || text.includes(`id="${url.hash.slice(1)}"`);
        if (!response.ok || !response.headers.get("content-type").startsWith(type) || !hasHeading) {
          broken.push(path + suffix);
        }
      }
    }
    assert.deepEqual(broken, []);
  }),
);
