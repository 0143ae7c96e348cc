/**
 * What a service does with a damaged row: it applies the family's remedy, and writes a dead letter with the row's key in
 * the same commit (K3). The letter's job is empty, so earlier releases can list and redrive it (U1).
 */
import { createHash } from "node:crypto";
import { type Id, PREFIX, ulidFrom } from "../../ids.ts";
import { MINUTE_MS } from "../../limits.ts";
import { Cache } from "../../runtime/cache.ts";
import { encodeKey } from "../drivers/key_bytes.ts";
import type { KvKey } from "../key.ts";
import { type Kv, type KvEntry, MAX_CHUNK_BYTES } from "../kv.ts";
import { type Damage, type DeadLetter, jobKeys } from "../rows/jobs.ts";
import { Undecodable, UNKNOWN_VERSION } from "./damaged_row.ts";
import { holdsJob, type Remedy } from "./families.ts";
import type { DamageHandler } from "./row_guard.ts";

export interface QuarantineDeps {
  kv: Kv;
  now(): number;
  /** A new dead letter is durable. */
  reported(letter: DeadLetter & { damage: Damage }): void;
}

export class Quarantine implements DamageHandler {
  /** A row that stays is met again and again, and costs one commit a minute. */
  readonly #recent: Cache<string, void>;

  constructor(readonly d: QuarantineDeps) {
    this.#recent = new Cache(d.now, MINUTE_MS);
  }

  async row(
    { key, value, versionstamp }: KvEntry<unknown>,
    remedy: Remedy,
  ): Promise<KvEntry<unknown> | null> {
    if (remedy.kind === "keep") return await this.#reportOnce({ key, state: "kept" }).then(() => null);
    const bytes = value instanceof Undecodable && holdsJob(key)
      ? value.bytes?.slice(0, MAX_CHUNK_BYTES / 2)
      : null;
    const letter = this.#letterOf({
      key,
      state: remedy.kind === "remove" ? "removed" : "rebuilt",
      ...bytes && { bytes },
    });
    const operation = this.d.kv.atomic().set(jobKeys.deadLetter(letter.id), letter);
    if (versionstamp !== UNKNOWN_VERSION) operation.check({ key, versionstamp });
    if (remedy.kind === "remove") operation.delete(key);
    else operation.set<unknown>(key, remedy.value);
    if ((await operation.commit()).ok) this.d.reported(letter);
    // Another reader may have been first, and may have written the row anew.
    const current = await this.d.kv.get(key);
    return current.versionstamp === null ? null : current;
  }

  page(family: KvKey): Promise<void> {
    return this.#reportOnce({ key: family, state: "page" });
  }

  /** Never rejects: a store that takes no write can still be read, and the next read reports the row again. */
  #reportOnce(damage: Damage): Promise<void> {
    const letter = this.#letterOf(damage), key = jobKeys.deadLetter(letter.id);
    return this.#recent.get(letter.id, async () => {
      const { ok } = await this.d.kv.atomic().check({ key, versionstamp: null }).set(key, letter).commit();
      if (ok) this.d.reported(letter);
    }).catch(() => {});
  }

  /** The id follows from the key, so that all instances write one letter for a row. */
  #letterOf(damage: Damage): DeadLetter & { damage: Damage } {
    const hash = createHash("sha256").update(encodeKey(damage.key)).digest();
    return {
      id: `${PREFIX.deadLetter}_${ulidFrom(0, hash)}` as Id<"deadLetter">,
      job: { v: 1, kind: "fanout", events: [] },
      error: damage.state === "page" ? "damaged_file" : "damaged_row",
      created_at: this.d.now(),
      damage,
    };
  }
}
