/** Copies of a store's file while another process writes to it. */
import assert from "node:assert/strict";
import { copyStore } from "../../../cli/backup/copy_store.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { storage } from "../../../runtimes/deno/store/storage.ts";
import { inFolder } from "../../support/folder.ts";
import { ended } from "../../support/within.ts";

const copy = (from: string, to: string) => copyStore(from, to, { storage, random: realRandom });

/** A process that commits until its input ends: each time the same value to two keys, and one more row. */
const WRITER = `
const kv = await Deno.openKv(Deno.args[0]);
let n = 0, stop = false;
Deno.stdin.read(new Uint8Array(1)).then(() => stop = true);
while (!stop) {
  n++;
  await kv.atomic().set(["a"], n).set(["row", n], "x".repeat(300)).set(["b"], n).commit();
  if (n === 50) console.log("under way");
}
console.log(n);
kv.close();`;

Deno.test("backup: copies of a store under write hold one moment each, and the writer is not held up", async () => {
  await inFolder(async (folder) => {
    const store = `${folder}/pm.db`, script = `${folder}/writer.ts`;
    await Deno.writeTextFile(script, WRITER);
    const writer = new Deno.Command(Deno.execPath(), {
      args: ["run", "--unstable-kv", "--no-config", "--allow-read", "--allow-write", script, store],
      stdin: "piped",
      stdout: "piped",
    }).spawn();
    const output = writer.stdout.pipeThrough(new TextDecoderStream()).getReader();
    const said = () => ended("the writer says how far it is", writer, output.read());
    assert.match((await said()).value!, /under way/);
    for (let i = 0; i < 5; i++) await copy(store, `${folder}/copy-${i}.db`);
    const input = writer.stdin.getWriter();
    await input.write(new Uint8Array([10]));
    await input.close();
    const total = Number((await said()).value);
    await output.cancel();
    assert.equal((await ended("the writer ends", writer, writer.status)).code, 0);

    const moments: number[] = [];
    for (let i = 0; i < 5; i++) {
      const kv = await Deno.openKv(`${folder}/copy-${i}.db`);
      const [a, b] = await kv.getMany<number[]>([["a"], ["b"]]);
      let rows = 0;
      for await (const { key } of kv.list({ prefix: ["row"] })) assert.equal(key[1], ++rows);
      kv.close();
      assert.equal(a!.value, b!.value, "both keys of a commit, or neither");
      assert.equal(rows, a!.value, "every commit before it, none after");
      assert.ok(rows >= (moments.at(-1) ?? 0), "later copies hold later moments");
      moments.push(rows);
    }
    assert.ok(moments[0]! < total, `it wrote on: ${moments} of ${total}`);
  });
});
