/**
 * The store of a test that runs in one process: a real one, in memory.
 *
 * Deno KV hands each call to another thread, which costs several times what SQLite needs for it. So the fast tier
 * gets the driver that the service uses on Node, with SQLite on the test's own thread.
 */
import { BadResource } from "../../lib/store/faults/store_fault.ts";
import { SqliteKv } from "../../runtimes/node/store/kv.ts";
import { IN_MEMORY } from "../../runtimes/node/store/protocol.ts";
import { connect } from "../../runtimes/node/store/thread/connection.ts";
import { Reader } from "../../runtimes/node/store/thread/reader.ts";
import { Writer } from "../../runtimes/node/store/thread/writer.ts";
import { IS_QUICK } from "./sizes.ts";
import { turn } from "./within.ts";

/** Serves the reads and commits of a `StoreThread` without the thread. */
class InlineConnection {
  readonly #db = connect(IN_MEMORY, false);
  readonly #reader = new Reader(this.#db);
  readonly #writer = new Writer(this.#db, 1, () => {});
  #commits = 0;

  /** Every call takes a turn of the event loop. A read has already spent that turn waiting for its batch. */
  async call(kind: "read" | "commit", frame: ArrayBuffer): Promise<unknown> {
    if (!this.#db.isOpen) throw new BadResource();
    if (kind === "read") return this.#reader.read(frame);
    const result = this.#writer.commit(frame, ++this.#commits);
    await turn();
    return result;
  }

  listen(): never {
    throw new Error('Cannot listen to the queue of an inline store. Use Deno.openKv(":memory:").');
  }

  close(): void {
    if (this.#db.isOpen) this.#db.close();
  }
}

/** Beside the `Kv` port, it has the methods of `Deno.Kv` with which tests arrange rows. Its rows do not expire. */
export function openInlineStore(): Deno.Kv {
  const connection = new InlineConnection();
  const kv: Deno.Kv = Reflect.construct(SqliteKv, [IN_MEMORY, connection, connection]);
  return Object.assign(kv, {
    set: (...row: Parameters<Deno.Kv["set"]>) => kv.atomic().set(...row).commit(),
    delete: (key: Deno.KvKey) => kv.atomic().delete(key).commit(),
    [Symbol.dispose]: () => kv.close(),
  });
}

export async function openMemoryStore(): Promise<Deno.Kv> {
  return IS_QUICK ? openInlineStore() : await Deno.openKv(":memory:");
}
