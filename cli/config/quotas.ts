/** Adds up what a file's entries take of each limit. The service's dry run sees one entry at a time. */
import type { FieldError } from "../../lib/errors.ts";
import type { Quota } from "../../routes/api/config/protocol.ts";

export class QuotaTotals {
  /** By subject: what the entries so far add. */
  readonly #added = new Map<string, Set<string>>();

  /** @param path of the entry @returns a fault for each limit that it exceeds together with the earlier entries */
  add(path: string, quotas: readonly Quota[]): FieldError[] {
    const faults = new Map<string, FieldError>();
    for (const { subject, used, limit, member } of quotas) {
      const total = used + this.#added.getOrInsert(subject, new Set()).add(member).size;
      if (total <= limit) continue;
      faults.set(subject, { path, message: `would make ${total} ${subject}, and the limit is ${limit}` });
    }
    return [...faults.values()];
  }
}
