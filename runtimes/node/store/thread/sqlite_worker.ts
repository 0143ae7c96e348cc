/**
 * A store thread: one SQLite connection, which serves the calls of `../protocol.ts` in order. Between calls, the
 * thread that writes polls the queue.
 */
import type { DatabaseSync } from "node:sqlite";
import { parentPort, workerData } from "node:worker_threads";
import { realNow, realTimers, type TimerId } from "../../../../lib/runtime/ports.ts";
import { freeBytesOf } from "../../../shared/disk.ts";
import type { Call, FromThread, ThreadData, ToThread } from "../protocol.ts";
import { connect, retryWhileLocked } from "./connection.ts";
import { QueueListener } from "./queue.ts";
import { Reader } from "./reader.ts";
import { Scrubber } from "./scrubber.ts";
import { Writer } from "./writer.ts";

const TRUNCATE_RETRY_MS = 1_000;
/** Only a poll shows what another process has added to the queue. */
const QUEUE_INTERVAL_MS = 250;

/** Runs a task again and again. It returns the delay until its next run, which is at most the interval. */
class PeriodicTask {
  #timer: TimerId | null = null;

  constructor(readonly intervalMs: number, readonly task: () => number) {}

  run(): void {
    let delay = this.intervalMs;
    try {
      delay = Math.min(delay, this.task());
    } catch {
      // The file is locked, or the disk is full. Commits report that, and the next run tries again.
    }
    this.runIn(delay);
  }

  runIn(delayMs: number): void {
    if (this.#timer !== null) realTimers.cancel(this.#timer);
    this.#timer = realTimers.after(Math.max(0, delayMs), () => this.run());
  }
}

class UnknownResult extends Error {}

interface Session {
  db: DatabaseSync;
  reader: Reader;
  writer: Writer | null;
}

const data: ThreadData = workerData, port = parentPort!;
const post = (message: FromThread, transfer?: ArrayBuffer[]): void => port.postMessage(message, transfer);

let session: Session | null = null;
let scrubber: Scrubber | null = null;
let queuePoll: PeriodicTask | null = null;

/** The first call opens the file. If that fails, the next one tries again. */
function open(): Session {
  const db = connect(data.path, data.readOnly);
  try {
    return retryWhileLocked(() => ({
      db,
      reader: new Reader(db),
      writer: data.readOnly ? null : new Writer(db, data.writerId, () => queuePoll?.runIn(0)),
    }));
  } catch (error) {
    db.close();
    throw error;
  }
}

function startScrubber(db: DatabaseSync): Scrubber {
  const started = retryWhileLocked(() => new Scrubber(db));
  new PeriodicTask(TRUNCATE_RETRY_MS, () => (started.truncateLog(), Infinity)).run();
  return started;
}

function listen(): void {
  if (queuePoll !== null) return;
  let listener: QueueListener | undefined;
  queuePoll = new PeriodicTask(QUEUE_INTERVAL_MS, () => {
    listener ??= new QueueListener((session ??= open()).db, (messages) => post({ messages }));
    return listener.poll(realNow()) - realNow();
  });
  queuePoll.runIn(0);
}

/** An earlier thread may have applied the commit, so a failure here must not be taken as "nothing was written" (W1). */
function appliedVersion(callId: number): number | null {
  try {
    return (session ??= open()).writer!.appliedVersion(callId);
  } catch (cause) {
    throw new UnknownResult((cause as Error).message);
  }
}

function serve(call: Call): unknown {
  const applied = call.kind === "commit" && call.resent ? appliedVersion(call.id) : null;
  if (applied !== null) return applied;
  const { db, reader, writer } = session ??= open();
  if (call.kind === "read") return reader.read(call.request);
  if (call.kind === "commit") return writer!.commit(call.request, call.id);
  if (call.kind === "expire") return writer!.deleteExpired(call.request);
  if (call.kind === "scrub") return (scrubber ??= startScrubber(db)).scrub(call.request);
  if (call.kind === "freeBytes") return retryWhileLocked(() => freeBytesOf(db));
  if (call.kind === "listen") listen();
  return null;
}

function close(): never {
  try {
    session?.db.close();
  } finally {
    Atomics.store(data.closed, 0, 1);
    Atomics.notify(data.closed, 0);
  }
  process.exit(); // ends this thread only
}

port.on("message", (message: ToThread) => {
  if (message.kind === "close") close();
  let result: unknown;
  try {
    result = serve(message);
  } catch (error) {
    return post({ error: (error as Error).message, resultUnknown: error instanceof UnknownResult });
  }
  post({ result }, result instanceof ArrayBuffer ? [result] : undefined);
});
if (data.listening) listen();
