/**
 * Rows in this process's memory. The limits of Deno Deploy's store are those that Deno's client checks before it
 * calls, so here are none. A row stays when its time is over: a store may take as long as it likes to remove it.
 */
import type { Buffer } from "node:buffer";
import { OrderedRows } from "../../sim/ordered_rows.ts";
import type { Engine } from "./engine.ts";
import { DELETE, type Range, readAnswer, type Row, SET, type Write, writeAnswer } from "./messages.ts";

export class MemoryEngine implements Engine {
  #rows = new OrderedRows<Row>();
  #version = 0;

  async read(ranges: Range[]): Promise<Buffer<ArrayBuffer>> {
    const rows = ranges.map(({ start, end, limit, reverse }) => this.#rows.range(start, end, limit, reverse));
    return readAnswer(rows);
  }

  async write({ checks, mutations }: Write): Promise<Buffer<ArrayBuffer>> {
    if (checks.some(({ key, versionstamp }) => (this.#rows.get(key)?.versionstamp ?? "") !== versionstamp)) {
      return writeAnswer(null);
    }
    const versionstamp = this.#nextVersion();
    for (const { type, key, data, encoding } of mutations) {
      if (type === SET) this.#rows.set(key, { key, data, encoding, versionstamp });
      else if (type === DELETE) this.#rows.delete(key);
      else throw new Error(`mutation type ${type} is not built`);
    }
    return writeAnswer(versionstamp);
  }

  close(): void {}

  #nextVersion(): string {
    const hex = (++this.#version).toString(16).padStart(16, "0") + "0000";
    return hex.replace(/../g, (byte) => String.fromCharCode(parseInt(byte, 16)));
  }
}
