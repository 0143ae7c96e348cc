/** `things` takes some sixty requests. A test that needs it many times gets copies of one store. */
import { type Api, withApi } from "./support.ts";
import { type Things, things } from "./things.ts";

const ROWS_PER_COMMIT = 100;

let original: { things: Things; rows: Deno.KvEntry<unknown>[]; now: number } | undefined;

const build = withApi(async (api) => {
  const all = await things(api);
  await api.idle();
  original = { things: all, rows: await Array.fromAsync(api.kv.list({ prefix: [] })), now: api.now };
});

/** Runs `body` over a fresh API whose store has one of everything. */
export async function withThings(body: (api: Api, things: Things) => Promise<void>): Promise<void> {
  if (original === undefined) await build();
  const { things, rows, now } = original!;
  await withApi(async (api) => {
    for (let from = 0; from < rows.length; from += ROWS_PER_COMMIT) {
      const commit = api.kv.atomic();
      for (const { key, value } of rows.slice(from, from + ROWS_PER_COMMIT)) commit.set(key, value);
      await commit.commit();
    }
    api.now = now + 1;
    api.services.alerts = { wake() {} }; // as in `things`
    await body(api, things);
  }, { seed: 8 })();
}
