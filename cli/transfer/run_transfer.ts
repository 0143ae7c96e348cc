/**
 * Drives a transfer: check both ends, hold the source still, prepare the target, copy the pages, compare, finish. It
 * keeps no state of its own. The target knows how far it has come, so the same command resumes it.
 */
import { type ImportRequest, requireImportable } from "../../actors/transfer/import.ts";
import type { TransferStatus } from "../../actors/transfer/status.ts";
import { ApiError } from "../../lib/errors.ts";
import { MINUTE_MS } from "../../lib/limits.ts";
import { realClock, realNow, realTimers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { withHold } from "../../lib/store/live/hold.ts";
import type { StoreSchema } from "../../lib/store/rows/store.ts";
import { comparePages, CopyDiffersError } from "../../lib/store/transfer/compare_pages.ts";
import type { Page } from "../../lib/store/transfer/page.ts";
import type { PageQuery } from "../../lib/store/transfer/read_page.ts";
import type { Copied } from "../../lib/store/transfer/write_page.ts";
import { Refused } from "../command.ts";
import type { TransferClient } from "./transfer_client.ts";

/** Longer than a graceful stop, and than the heartbeat of a killed instance. */
const MAX_DRAIN_MS = 2 * MINUTE_MS;
const POLL_MS = 200;

export interface Source {
  /** As it was found. */
  status: TransferStatus;
  /** What names it to `pylota-webhooks store thaw`. Null: `hold` does not freeze it. */
  frozenAs: string | null;
  /** Resolves when nothing writes to it any more. */
  hold(): Promise<HeldSource>;
}

export interface HeldSource {
  /** The same when the command is repeated. */
  id: string;
  schema: StoreSchema;
  read(query: PageQuery): Promise<Page>;
  /** @throws when it has not stood still */
  confirm(): Promise<void>;
  /** The copy takes its place, so it starts held from now on. */
  retire(notice: (text: string) => void): Promise<unknown>;
  /** After a backup: it goes on as before. */
  release(): Promise<unknown>;
}

export interface Transferred extends Copied {
  /** Whether the copy starts held. */
  held: boolean;
}

export interface TransferOptions {
  replace: boolean;
  /** The source stays the live store, and the copy starts held. */
  isBackup: boolean;
  progress(what: "copied" | "compared", rows: number): void;
  notice(text: string): void;
}

/** What can be refused beforehand is refused before the source is frozen. @throws Refused, ApiError */
export async function runTransfer(
  source: Source,
  target: TransferClient,
  options: TransferOptions,
): Promise<Transferred> {
  const { schema, secrets, transfer_id: freeze } = source.status, found = await target.status();
  if (found.state === "running" && found.last_import?.source === freeze) {
    options.notice("This copy had finished before.");
    return copiedOf(found);
  }
  const request: ImportRequest = { source: freeze ?? "", schema, secrets, replace: options.replace };
  requireImportable(found, request);
  try {
    const held = await source.hold();
    return await importFrom(held, target, { ...request, source: held.id }, options);
  } catch (error) {
    if (!(error instanceof Refused || error instanceof ApiError)) throw error;
    const thaw = source.frozenAs === null
      ? ""
      : ` The source stays frozen. To give up, run: pylota-webhooks store thaw --store ${source.frozenAs}`;
    throw new Refused(error.code, error.message, `${error.fix}\nThe same command resumes the copy.${thaw}`);
  }
}

/** Empties the target, copies the pages, compares both stores and finishes the import. @throws Refused, ApiError */
export async function importFrom(
  source: HeldSource,
  target: TransferClient,
  request: ImportRequest,
  options: TransferOptions,
): Promise<Transferred> {
  const schema = options.isBackup
    ? withHold(source.schema, { reason: "backup", as_of: realNow() })
    : source.schema;
  const prepared = await prepare(target, { ...request, schema }), id = prepared.transfer_id!;
  const { phase, cursor, rows } = prepared.import!, isResumed = phase === "written" || cursor !== null;
  if (isResumed) options.notice(`Resuming after ${rows} rows.`);
  if (phase === "writing") {
    let count = rows;
    for await (const page of pagesOf(source, cursor)) {
      await target.importPage(id, page);
      options.progress("copied", count += page.rows.length);
    }
  }
  try {
    await comparePages(
      (after) => source.read({ after, digests: true }),
      (after) => target.exportPage({ transfer_id: id, after, digests: true }),
      (count) => options.progress("compared", count),
    );
  } catch (error) {
    if (!(error instanceof CopyDiffersError)) throw error;
    if (!isResumed) {
      const fix = "Stop everything that writes to either store.";
      throw new Refused("differs", `Cannot use the copy: ${error.message}.`, fix);
    }
    options.notice(`${error.message}, so the copy starts over.`);
    return await importFrom(source, target, { ...request, restart: id }, options);
  }
  await source.confirm();
  // The source comes first, so that an interruption never leaves two live stores.
  if (!options.isBackup) await source.retire(options.notice);
  const finished = await target.finishImport(id);
  if (options.isBackup) await source.release();
  return copiedOf(finished);
}

/** Resolves when the target takes pages, or has them all. */
async function prepare(target: TransferClient, request: ImportRequest): Promise<TransferStatus> {
  for (;;) {
    const status = await pollUntil(
      target,
      () => target.prepareImport(request),
      (status) => status.import!.phase !== "draining" || status.active_instances === 0,
    );
    if (status.import!.phase === "writing" || status.import!.phase === "written") return status;
  }
}

/** Reads one page ahead, so that both ends work at once. */
async function* pagesOf(source: HeldSource, cursor: string | null): AsyncGenerator<Page> {
  let reading: Promise<Page> | null = source.read({ after: cursor, digests: false });
  try {
    while (reading !== null) {
      const page: Page = await reading;
      reading = page.next === null ? null : source.read({ after: page.next, digests: false });
      reading?.catch(() => {}); // it is awaited in the next round
      yield page;
    }
  } finally {
    await reading?.catch(() => {});
  }
}

/** Waits for the instances of a service to stop their pipelines. @throws Refused when they do not */
export async function pollUntil(
  client: TransferClient,
  ask: () => Promise<TransferStatus>,
  isStill: (status: TransferStatus) => boolean,
): Promise<TransferStatus> {
  for (const until = realClock() + MAX_DRAIN_MS; realClock() < until; await pause(POLL_MS, realTimers)) {
    const status = await ask();
    if (isStill(status)) return status;
  }
  throw stillActive(client);
}

export const stillActive = ({ shown }: TransferClient): Refused =>
  new Refused(
    "in_use",
    `Cannot copy: an instance of ${shown} still runs its pipeline.`,
    "Stop that instance.",
  );

const copiedOf = ({ last_import, schema }: TransferStatus): Transferred => ({
  rows: last_import!.rows,
  bytes: last_import!.bytes,
  held: schema.hold !== undefined,
});
