/** A text scan is bounded, resumes where it stopped, and leaves room for others. */
import assert from "node:assert/strict";
import { MAX_SCANS, MAX_SCANS_PER_SCOPE, ScanScheduler } from "../../../actors/search/scan_scheduler.ts";
import { MAX_SEARCH_BYTES } from "../../../actors/search/search_run.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { matchText, OVERLAP_CHARS, PIECE_CHARS } from "../../../lib/search/match_text.ts";
import { parseSearchText } from "../../../lib/search/search_text.ts";
import { createApp } from "../../../routes/app.ts";
import { callsOf, withApi } from "../../routes/api/support.ts";
import { allPages, idsOf, plant, search } from "./support.ts";
import { fullSizeTest } from "../../support/sizes.ts";

Deno.test(
  "search: a scan stops when its client has gone, says how far it looked, and its cursor loses nothing",
  withApi(async (api) => {
    const key = (await api.key()).secret, tenant = await api.tenant(key, "shop"), start = api.now - 1_000;
    const events = await plant(
      api.kv,
      Array.from(
        { length: 400 },
        (_, i) => ({ tenant, owner: "", at: start + i, data: i % 100 ? "hay" : "needle" }),
      ),
    );
    const needles = [300, 200, 100, 0].map((i) => events[i]!.id);
    const app = createApp(api.rows, api.services);
    const fetch = async (request: Request) =>
      await app.fetch(request, { address: "192.0.2.1", isGone: () => true });
    for (const scope of [{}, { tenant_id: tenant }] as Record<string, string>[]) {
      const pages = await allPages(callsOf({ ...api, fetch }), key, { q: "needle", match: "text", ...scope });
      assert.deepEqual(idsOf(...pages), needles);
      assert.ok(pages.length > 4 && pages[0]!.data.length === 0);
      for (const { search: { complete, scanned, searched_back_to } } of pages.slice(0, -1)) {
        assert.deepEqual([complete, Date.parse(searched_back_to!)], [false, start + 400 - scanned]);
      }
      assert.deepEqual([pages.at(-1)!.search.complete, pages.at(-1)!.search.scanned], [true, 400]);
    }
    const [since, until] = [start + 100, start + 300].map((at) => new Date(at).toISOString()) as [
      string,
      string,
    ];
    const pages = await allPages(api, key, { q: "needle", since, until });
    assert.deepEqual(idsOf(...pages), needles.slice(1, 3));
    const progress = { method: "text", complete: true, scanned: 200, searched_back_to: since, since, until };
    assert.deepEqual(pages.at(-1)!.search, progress);
  }),
);

fullSizeTest(
  "search: one request reads a bounded amount of large payloads",
  withApi(async (api) => {
    const key = (await api.key()).secret, tenant = await api.tenant(key, "shop"), data = "x".repeat(500_000);
    for (let i = 0; i < 70; i++) await plant(api.kv, [{ tenant, owner: "", at: api.now - i, data }]);
    const { scanned, complete } = (await search(api, key, { q: "absent" })).search;
    assert.ok(!complete && scanned > 0 && (scanned - 1) * data.length < MAX_SEARCH_BYTES, String(scanned));
  }),
);

Deno.test("L1: a long text is searched in pieces, and a cut neither hides nor makes a match", async () => {
  let pauses = 0;
  const find = async (q: string, text: string) =>
    (await matchText(parseSearchText(q)!.words, [["payload", text]], () => Promise.resolve(void pauses++)))
      ?.snippet;
  const dots = (count: number): string => ".".repeat(count);
  for (const cut of [PIECE_CHARS, PIECE_CHARS + OVERLAP_CHARS]) {
    for (const at of [-52, -51, -50, -17, -10, -9, -6, -1, 0].map((offset) => cut + offset)) {
      const text = `${dots(at)}21001 10012 Malmo\u0308${dots(PIECE_CHARS)}`;
      const snippet = { before: `${dots(34)}21001 `, match: "10012", after: ` Malmo\u0308${dots(33)}` };
      assert.deepEqual(await find("#10012", text), snippet, String(at));
      for (const q of ["#1001", "1001"]) assert.equal(await find(q, text), undefined, `${q} ${at}`);
      assert.equal((await find("malmo", text))?.match, "Malmo\u0308", String(at));
    }
  }
  pauses = 0;
  assert.equal((await find("first last", `first${dots(4 * PIECE_CHARS)}last`))?.match, "last");
  assert.equal(pauses, 3);
});

Deno.test("F1: scans take turns by scope, one step at a time, and too many are refused", async () => {
  const scheduler = new ScanScheduler({ timers: realTimers, clock: () => 0 }), steps: string[] = [];
  await Promise.all(["a", "a", "a", "a", "b"].map(async (scope) => {
    const scan = scheduler.open(scope);
    await scan.nextStep();
    steps.push(scope);
    scan.end();
  }));
  assert.equal(steps.join(""), "aabaa");
  const open = Array.from({ length: MAX_SCANS_PER_SCOPE }, () => scheduler.open("a"));
  assert.throws(() => scheduler.open("a"), { code: "rate_limited" });
  while (open.length < MAX_SCANS) open.push(scheduler.open(`other ${open.length}`));
  assert.throws(() => scheduler.open("b"), { code: "rate_limited" });
  open[0]!.end();
  scheduler.open("a");
  await new Promise<void>((resolve) => realTimers.after(0, resolve)); // the last step's rest
});
