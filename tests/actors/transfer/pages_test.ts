/** Pages are bounded, carry every kind of value, and hold no secret. */
import assert from "node:assert/strict";
import { secretChecksOf } from "../../../actors/accounts/secrets/secret_checks.ts";
import { MAX_BODY_BYTES } from "../../../lib/limits.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { completeConfig, parseSettings } from "../../../lib/settings/config.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { comparePages } from "../../../lib/store/transfer/compare_pages.ts";
import { readPage } from "../../../lib/store/transfer/read_page.ts";
import { commitPage } from "../../../lib/store/transfer/write_page.ts";
import { denoHost } from "../../../runtimes/deno/host.ts";
import { fullSizeTest } from "../../support/sizes.ts";

const asPort = (kv: Deno.Kv): Kv => kv as unknown as Kv;
const rowsOf = async (kv: Deno.Kv) =>
  (await Array.fromAsync(kv.list({ prefix: [] }))).map(({ key, value }) => [key, value]);

/** @returns each page as it is sent */
async function copyPages(from: Deno.Kv, to: Deno.Kv, now = Date.now): Promise<string[]> {
  const sent: string[] = [];
  let after: string | null = null;
  do {
    sent.push(JSON.stringify(await readPage(asPort(from), { after, digests: false }, now)));
    const page = JSON.parse(sent.at(-1)!);
    await commitPage(asPort(to), page, now(), async (operation) => void await operation.commit());
    after = page.next;
  } while (after !== null);
  return sent;
}

fullSizeTest(
  "transfer: the largest rows and keys fit a request and a commit, and every kind of value arrives",
  async () => {
    using from = await Deno.openKv(":memory:"), to = await Deno.openKv(":memory:");
    const large = ["\x01".repeat(65_000), new Uint8Array(65_536), "é\ud800".repeat(16_000)];
    for (const [kind, value] of large.entries()) {
      for (let n = 0; n < 14; n++) await from.set(["large", kind, n], value);
    }
    for (let n = 0; n < 100; n++) await from.set(["long", "k".repeat(2_000), n], n);
    await from.set([Uint8Array.of(0, 255), -1n, true], {
      map: new Map([[1n, new Date(5)]]),
      none: undefined,
      $: -0,
    });
    await from.set(["a"], null);
    await from.set(["a", "\0"], Uint8Array.of());
    const sent = await copyPages(from, to);
    assert.ok(sent.every((page) => new TextEncoder().encode(page).length < MAX_BODY_BYTES - 1_000));
    assert.deepEqual(await rowsOf(to), await rowsOf(from));
    await from.set(["counter"], new Deno.KvU64(1n));
    await assert.rejects(copyPages(from, to), /Cannot export a row of "counter"/);
  },
);

Deno.test("transfer: development secrets in the store are in no page and in no check value", async () => {
  using from = await Deno.openKv(":memory:"), to = await Deno.openKv(":memory:");
  const host = denoHost(), parsed = parseSettings({ PM_STORE: ":memory:" }, host);
  const { secrets } = await completeConfig(parsed, asPort(from), realRandom, host.storage);
  assert.notEqual((await from.get(storeKeys.localSecrets())).value, null);
  const sent = JSON.stringify([await copyPages(from, to), secretChecksOf(secrets)]);
  for (const { bytes } of [secrets.masterKey, secrets.keyPepper, secrets.hashKey]) {
    for (const text of [bytes.toBase64(), bytes.toHex().slice(0, 32)]) assert.ok(!sent.includes(text));
  }
  assert.deepEqual(await rowsOf(to), []);
});

Deno.test("transfer: a row that has ended is left out, and only such a one may be missing", async () => {
  using from = await Deno.openKv(":memory:"), to = await Deno.openKv(":memory:");
  const at = Date.now(), now = () => at;
  const digests = (kv: Deno.Kv) => (after: string | null) =>
    readPage(asPort(kv), { after, digests: true }, now);
  const compare = () => comparePages(digests(from), digests(to), () => {});
  for (const [name, ms] of [["ended", -1], ["lives", 60_000], ["removed", 60_000]] as const) {
    await from.set(["idem", name], { expires_at: at + ms });
  }
  await copyPages(from, to, now);
  assert.deepEqual((await rowsOf(to)).map(([key]) => key), [["idem", "lives"], ["idem", "removed"]]);
  await from.delete(["idem", "removed"]);
  await compare();
  await to.delete(["idem", "lives"]);
  await assert.rejects(compare(), /"idem" is not the same/);
});
