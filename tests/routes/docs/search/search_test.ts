/** How the search of /docs matches and ranks: on a few pages of its own, and on the real ones. */
import assert from "node:assert/strict";
import { SearchIndex } from "../../../../routes/docs/search/search_index.ts";
import type { Page } from "../../../../routes/docs/site.ts";
import { resultsOf } from "./results.ts";
import { withDocs } from "../with_docs.ts";

const page = (path: string, title: string, text: string): Page => ({
  path,
  title,
  markdown: `# ${title}\n${text}`,
});
const indexOf = (pages: Page[], turn = async (): Promise<void> => {}): Promise<SearchIndex> =>
  SearchIndex.build([{ section: "Guides", heading: "All", pages }], turn);

const PAGES = [
  page("/docs/reference/changelog", "Changelog", "## Archives\nOld things."),
  page("/docs/api/things", "Things", "## Archives\nOld things."),
  page(
    "/docs/guides/a",
    "First",
    "## Archives\nOld things.\n## Other\nA webhook gateway has a proxy. Later, retry.",
  ),
  page("/docs/guides/b", "Second", "## Gateway\nIt rotates keys.\n## Waiting\nIt sends `Retry-Later`."),
  page("/docs/guides/c", "Third", "## Cleanup\nDelete it.\n```sh\n# no heading\nexport PM_TIDY=on\n```"),
];

Deno.test("docs search: words match by stem, prefix, synonym and despite a typo, and rank by place", async () => {
  const index = await indexOf(PAGES);
  const table: [reason: string, query: string, first: string[]][] = [
    ["a stem", "rotation", ["guides/b#gateway"]],
    ["a prefix", "clean", ["guides/c#cleanup"]],
    ["a typo", "gatewey", ["guides/b#gateway"]],
    ["a synonym", "remove", ["guides/c#cleanup"]],
    ["stop words", "how do I delete it?", ["guides/c#cleanup"]],
    ["the subject of all pages", "webhooks gateway", ["guides/b#gateway"]],
    ["a heading before text", "gateway", ["guides/b#gateway", "guides/a#other"]],
    ["all words before one in a heading", "gateway proxy", ["guides/a#other"]],
    ["an identifier before its words", "Retry-Later", ["guides/b#waiting", "guides/a#other"]],
    ["an identifier without its separator", "retrylater", ["guides/b#waiting"]],
    ["an identifier in code", "pm_tidy", ["guides/c#cleanup"]],
    ["guide, reference, changelog", "archive", [
      "guides/a#archives",
      "api/things#archives",
      "reference/changelog#archives",
    ]],
  ];
  for (const [reason, query, first] of table) {
    const found = index.search(query).map(({ href }) => href.replace("/docs/", ""));
    assert.deepEqual(found.slice(0, first.length), first, reason);
  }
  for (const query of ["", "zebra", "the", "(.*)+[\\", "__proto__ constructor", "\0\ud800"]) {
    assert.deepEqual(index.search(query), [], query);
  }
});

Deno.test("docs search: the snippet is the passage with the matches, and marks them", async () => {
  const filler = "Nothing here. ".repeat(40);
  const index = await indexOf([page("/a", "A", `${filler}It **retries** [twice](b.md). ${filler}`)]);
  const { excerpt } = index.search("retry")[0]!;
  assert.deepEqual(excerpt.filter(({ isMatch }) => isMatch).map(({ text }) => text), ["retries"]);
  assert.match(excerpt.map(({ text }) => text).join(""), /^… .{20,70}It retries twice\. .{50,150} …$/);
});

Deno.test("L1: the search index is built in slices, and takes only the start of a huge section", async () => {
  let turns = 0;
  const text = `early ${"word ".repeat(10_000)} belated`;
  const index = await indexOf([1, 2, 3].map((n) => page(`/${n}`, "Long", text)), async () => void turns++);
  assert.equal(turns, 3);
  assert.deepEqual([index.search("early").length, index.search("belated").length], [3, 0]);
});

Deno.test(
  "docs search: it finds a setting, a header, an error code, a route and a word in an example",
  withDocs(async (api) => {
    const table: [query: string, first: RegExp][] = [
      ["PM_STORE", /^\/docs\/reference\/settings#pm_store$/],
      ["Retry-After", /^\/docs\/guides\/retries#.*retry-after/],
      ["key_scope_exceeded", /^\/docs\/api#error-codes$/],
      ["POST /v1/webhooks/{webhook_id}/rotate-secret", /^\/docs\/api\/webhooks#post_.*_rotate_secret$/],
      ["ord_1001", /^\/docs/],
    ];
    for (const [query, first] of table) assert.match((await resultsOf(api, query))[0]!, first, query);
    assert.deepEqual(await resultsOf(api, "zebra xylophone"), []);

    const forCustomers = await resultsOf(api, "retry", "receive");
    assert.ok(forCustomers.length > 0);
    assert.deepEqual(forCustomers.filter((href) => !href.includes("/receive")), []);
    const { text } = await api.call("GET", "/docs/search?q=%3Cb%3E%22");
    assert.ok(!text.includes("<b>"), "the query is shown as text");
  }),
);
