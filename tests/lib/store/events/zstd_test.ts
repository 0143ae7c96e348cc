/** The reused Zstandard contexts against the runtime's public functions. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { test } from "node:test";
import { zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { compress, decompress, reusesContexts } from "../../../../lib/store/events/payload/compression.ts";
import { noise } from "../../../support/payloads.ts";

test("O3: each frame of a reused context stands alone, also around a block's size and beyond the shared buffer", () => {
  assert.ok(reusesContexts());
  for (const chars of [600, 600, 131_071, 131_072, 131_073, 600, 524_287, 524_288, 800_000, 600]) {
    const bytes = Buffer.from(noise(chars));
    assert.ok(bytes.equals(zstdDecompressSync(compress(bytes))), `compressing ${chars}`);
    assert.ok(bytes.equals(decompress(zstdCompressSync(bytes), chars)), `decompressing ${chars}`);
  }
});

test("a damaged frame is refused, and does not affect the next one", () => {
  const bytes = Buffer.from(noise(2_000)), frame = new Uint8Array(compress(bytes));
  for (const damaged of [frame.subarray(0, -100), frame.subarray(0, 3), frame.with(0, 0), new Uint8Array()]) {
    assert.throws(() => decompress(damaged, bytes.length));
    assert.ok(bytes.equals(decompress(frame, bytes.length)));
  }
  assert.throws(() => decompress(frame, bytes.length - 1));
});
