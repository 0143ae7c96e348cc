/** The searches of `searches.json` are in users' words. When one fails, fix the guide or the ranking, not the list. */
import assert from "node:assert/strict";
import { resultsOf } from "./results.ts";
import searches from "./searches.json" with { type: "json" };
import { withDocs } from "../with_docs.ts";

Deno.test(
  "docs search: each search in users' words finds a right page among the first three results",
  withDocs(async (api) => {
    const missed: Record<string, string[]> = {};
    for (const { query, pages } of searches) {
      const first = (await resultsOf(api, query)).slice(0, 3);
      if (!first.some((href) => pages.includes(href.split("#")[0]!))) missed[query] = first;
    }
    assert.deepEqual(missed, {});
  }),
);
