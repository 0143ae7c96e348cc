/**
 * One check for many lines. A commit takes few checks, and with one for each line an order would cost a third of the rate.
 *
 *   ["lines_revision"]   true   written by every commit that changes a line
 *
 * An instance that is alone on its store checks this row in each record. While nobody else has written it, the lines that this instance
 * wrote are as it left them, and need no check of their own. Once that check fails, each line is checked again.
 */
import { type Check, setRow, type Write } from "../../../lib/store/kv.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import type { OpenLine } from "../model/delivery.ts";

export const LINES_CHANGED: Write = setRow(orderKeys.linesRevision(), true);

export class LinesRevision {
  /** For the next record with lines. Null: it needs none. */
  check: Check | null = null;
  #covered = new WeakSet<OpenLine>();

  constructor(readonly instances: () => number) {}

  /** Not a line with gaps: its row may be large, and its check bounds how many of those a commit holds. */
  covers(line: OpenLine): boolean {
    return this.#covered.has(line) && line.row?.gaps === undefined;
  }

  /** A record has written these lines, under `check`. */
  written(lines: Iterable<OpenLine>, versionstamp: string): void {
    if (this.instances() > 1) return void this.forget();
    this.check = { key: orderKeys.linesRevision(), versionstamp };
    for (const line of lines) this.#covered.add(line);
  }

  /** @returns whether there was a check. */
  forget(): boolean {
    if (this.check === null) return false;
    this.check = null;
    this.#covered = new WeakSet();
    return true;
  }
}
