/** The commands on a file with damaged pages or rows. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { json, pmail } from "../../../cli/support.ts";
import { startService } from "../../../e2e/process/support/process.ts";
import { hosted } from "../../../support/hosted.ts";
import { cutInFile } from "./support.ts";

const PAGE = 4_096, DEEP = ["doctor", "--deep", "--dry-run", "--skip", "dns,endpoints"];

async function keysOf(path) {
  using kv = await Deno.openKv(path);
  return new Set(await Array.fromAsync(kv.list({ prefix: [] }), ({ key }) => JSON.stringify(key)));
}

const integrityOf = async (env, code) =>
  (await json(env, DEEP, code)).findings.find(({ check }) => check === "integrity");

Deno.test("K3: zeroed pages fail doctor --deep and a copy, and a salvage saves or lists every row", async () => {
  await using h = await hosted();
  await h.endpoint("a");
  const ids = [], file = h.env.PM_STORE, copy = `${h.folder}/copy.db`;
  for (let n = 0; n < 100; n++) ids.push(...await h.send("a", 1, { text: `mark-${n}-`.padEnd(300, "x") }));
  await h.arrive(ids);
  await h.stop();
  assert.match((await integrityOf(h.env, 0)).found, /pages are intact, and all \d+ rows are readable/);
  await json(h.env, ["store", "compact"]);
  const before = await keysOf(file), bytes = Buffer.from(await Deno.readFile(file));
  // Rows also lie in a tree's inner pages, so neighbours are tried until one is in a leaf.
  for (const n of [30, 70]) {
    const page = [n, n + 1, n + 2].map((n) => bytes.indexOf(`mark-${n}-`)).map((at) => at - at % PAGE).find((
      at,
    ) => bytes[at] === 0x0a);
    bytes.fill(0, page, page + PAGE);
  }
  await Deno.writeFile(file, bytes);

  assert.match((await integrityOf(h.env, 1)).found, /file is damaged/);
  const source = Buffer.from(await Deno.readFile(file)); // The doctor has written its probe.
  const refused = await pmail(h.env, "store", "copy", "--to", copy);
  assert.match(`${refused.code} ${refused.stderr}`, /^1 Store: .*\n.*it is damaged[^]*--salvage/);
  const { salvage } = await json(h.env, ["store", "copy", "--salvage", "--to", copy]);
  assert.deepEqual([new Set(salvage.lost), salvage.complete], [before.difference(await keysOf(copy)), true]);
  assert.ok(salvage.lost.length >= 2 && salvage.lost.length <= 2 * PAGE / 300, `${salvage.lost.length}`);
  assert.ok(source.equals(await Deno.readFile(file)), "the source is unchanged");

  const lost = ids.filter((id) => salvage.lost.includes(`["ev","${id.slice(4)}"]`));
  for (const [PM_STORE, status] of [[file, 500], [copy, 404]]) {
    await using _service = await startService({ ...h.env, PM_STORE });
    const read = await Promise.all([lost[0], ids[0]].map((id) => h.call("GET", `/v1/events/${id}`)));
    assert.deepEqual(read.map((response) => response.status), [status, 200]);
    assert.equal(await h.metric("store_damaged_rows"), status === 500 ? 1 : 0);
    await h.arrive(await h.send("a"));
  }
});

Deno.test("K3: a cut row fails doctor --deep and a copy by its key, and a salvage rebuilds what it can", async () => {
  await using h = await hosted();
  await h.endpoint("a");
  await h.arrive(await h.send("a"));
  const [[{ key: audit }], [{ key: index }]] = [await h.rows("audit"), await h.rows("endpoint_of")];
  await h.stop();
  for (const key of [audit, index]) cutInFile(h.env.PM_STORE, key);
  const copy = ["store", "copy", "--to", `${h.folder}/copy.db`];
  assert.match((await integrityOf(h.env, 1)).found, /^2 rows are damaged: \["audit"/);
  assert.match((await pmail(h.env, ...copy)).stderr, /the row \["audit".* is damaged.*--salvage/);
  cutInFile(h.env.PM_STORE, ["schema"]);
  const { salvage } = await json(h.env, [...copy, "--salvage"]);
  assert.deepEqual([salvage.lost, salvage.rebuilt], [[JSON.stringify(audit)], [
    '["schema"]',
    JSON.stringify(index),
  ]]);
  h.env.PM_STORE = copy.at(-1);
  await h.start();
  await h.arrive(await h.send("a"));
});

Deno.test("K3: a tenant and an endpoint that a salvage cannot read are still reported in the copy", async () => {
  await using h = await hosted();
  await h.endpoint("a");
  await h.endpoint("b");
  const keys = [(await h.rows("endpoint"))[1].key, (await h.rows("tenant"))[0].key];
  await h.stop();
  for (const key of keys) cutInFile(h.env.PM_STORE, key);
  const copy = `${h.folder}/copy.db`, texts = keys.map((key) => JSON.stringify(key));
  assert.deepEqual(
    (await json(h.env, ["store", "copy", "--salvage", "--to", copy])).salvage.lost.sort(),
    texts,
  );
  h.env.PM_STORE = copy;
  await json(h.env, DEEP.filter((flag) => flag !== "--dry-run"), 1);
  await h.start();
  const letters = (await h.get("/v1/platform/dlq")).data;
  assert.deepEqual(letters.map(({ row }) => row.key).sort(), texts);
  for (const { id } of letters) {
    assert.equal((await h.call("POST", `/v1/platform/dlq/${id}/discard`)).status, 200);
  }
  await h.arrive(await h.send("a"));
});
