/**
 * Real AES-256-GCM for `makeSealer`, on the test's own thread. Web Crypto uses a thread pool, so its calls finish in an
 * order that depends on the machine's load, and so would a world's requests. Here each call takes one turn of the event loop.
 */
import { Buffer } from "node:buffer";
import { createCipheriv, createDecipheriv } from "node:crypto";
import type { AesProvider } from "../../lib/runtime/seal.ts";
import { turn } from "./within.ts";

interface Parameters {
  iv: Uint8Array;
  additionalData: Uint8Array;
  tagLength: number;
}

export const inlineAes = {
  importKey: async (_format: "raw", key: Uint8Array) => key,
  async encrypt({ iv, additionalData }: Parameters, key: Uint8Array, plain: Uint8Array) {
    await turn();
    const cipher = createCipheriv("aes-256-gcm", key, iv).setAAD(additionalData);
    return Buffer.concat([cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  },
  async decrypt({ iv, additionalData, tagLength }: Parameters, key: Uint8Array, sealed: Uint8Array) {
    await turn();
    const tagAt = sealed.length - tagLength / 8;
    const cipher = createDecipheriv("aes-256-gcm", key, iv).setAAD(additionalData);
    cipher.setAuthTag(sealed.subarray(tagAt));
    return Buffer.concat([cipher.update(sealed.subarray(0, tagAt)), cipher.final()]);
  },
} as unknown as AesProvider;
