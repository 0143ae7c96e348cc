/** Tests script a receiver by the order of its requests, so that order must not depend on other threads. */
import assert from "node:assert/strict";
import { makeSealer } from "../../lib/runtime/seal.ts";
import { inlineAes } from "./inline_aes.ts";
import { world } from "./world.ts";

Deno.test("a world's seals finish in the order of their calls, however long each takes", () =>
  world(async (w) => {
    const sizes = [4_000_000, 1, 2, 3], finished: number[] = [], { sealer } = w.first.system;
    await Promise.all(
      sizes.map((size) => sealer.seal(new Uint8Array(size), "").then(() => finished.push(size))),
    );
    assert.deepEqual(finished, sizes);
  }));

Deno.test("inline AES seals, opens and refuses as Web Crypto does", async () => {
  const key = new Uint8Array(32).fill(1), random = { bytes: (length: number) => new Uint8Array(length) };
  const inline = makeSealer(key, null, random, inlineAes);
  for (const plain of [new Uint8Array(), new Uint8Array(33).fill(7)]) {
    const sealed = await makeSealer(key, null, random).seal(plain, "here");
    assert.equal(await inline.seal(plain, "here"), sealed);
    assert.deepEqual(await inline.open(sealed, "here"), plain);
    await assert.rejects(inline.open(sealed, "elsewhere"), { code: "not_authentic" });
  }
});
