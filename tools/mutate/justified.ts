/**
 * Mutants that no test can or should notice, each with the reason. A line that is no mutant any more, or that
 * a test does notice, fails the run.
 */

export interface Justified {
  file: string;
  /** The line as it is, trimmed. */
  was: string;
  /** The line as mutated, trimmed. */
  is: string;
  reason: string;
}

const ROUND_TRIP =
  "the text is compared with what its bytes spell at the end: these tests only refuse earlier";
const HOUSEKEEPING =
  "when passed buckets are forgotten changes nothing but memory: what has passed never rings";
const BATCH = "how many rows a read fetches at once changes its speed alone";
const NO_TIMER = "cancelling no timer, or one that has run, does nothing";
const SCRATCH = "whether the shared buffer or a new one is used changes the speed alone";
const TYPE = "only a type annotation changes";
const FIRST_ROW = "the first row decides, so reading a second one changes only the cost";
const COUNTED = "only whether it has changed is looked at, not by how much";

export const JUSTIFIED: readonly Justified[] = [
  {
    file: "lib/signing/signing.ts",
    was: "if (!text.startsWith(SECRET_PREFIX)) return null;",
    is: "if (false && (!text.startsWith(SECRET_PREFIX))) return null;",
    reason: ROUND_TRIP,
  },
  {
    file: "lib/signing/signing.ts",
    was: "if (!text.startsWith(SECRET_PREFIX)) return null;",
    is: "if (!text.startsWith(SECRET_PREFIX)) ;",
    reason: ROUND_TRIP,
  },
  {
    file: "lib/signing/signing.ts",
    was: "if (!BASE64.test(encoded)) return null;",
    is: "if (false && (!BASE64.test(encoded))) return null;",
    reason: ROUND_TRIP,
  },
  {
    file: "lib/signing/signing.ts",
    was: "if (!BASE64.test(encoded)) return null;",
    is: "if (!BASE64.test(encoded)) ;",
    reason: ROUND_TRIP,
  },
  {
    file: "lib/signing/signing.ts",
    was: "export const MAX_SECRET_CHARS = SECRET_PREFIX.length + 4 * Math.ceil(MAX_SECRET_BYTES / 3);",
    is: "export const MAX_SECRET_CHARS = SECRET_PREFIX.length + 4 * Math.floor(MAX_SECRET_BYTES / 3);",
    reason: "the longest secret has a multiple of three bytes",
  },
  {
    file: "lib/signing/signing.ts",
    was: "for (let i = 0; i < secret.length; i++) block[i] = secret[i]! ^ pad;",
    is: "for (let i = 0; i <= secret.length; i++) block[i] = secret[i]! ^ pad;",
    reason: "`undefined ^ pad` is the pad, with which the block is filled already",
  },
  {
    file: "lib/signing/signing.ts",
    was: "const scratch = new Uint8Array(64 * 1024);",
    is: "const scratch = new Uint8Array(65 * 1024);",
    reason: SCRATCH,
  },
  {
    file: "lib/signing/signing.ts",
    was: "const scratch = new Uint8Array(64 * 1024);",
    is: "const scratch = new Uint8Array(64 / 1024);",
    reason: SCRATCH,
  },
  {
    file: "lib/signing/signing.ts",
    was: "const scratch = new Uint8Array(64 * 1024);",
    is: "const scratch = new Uint8Array(64 * 1025);",
    reason: SCRATCH,
  },
  {
    file: "lib/signing/signing.ts",
    was: "const innerPad = padded(0x36, 0), outer = padded(0x5c, DIGEST_BYTES);",
    is: "const innerPad = padded(0x36, 1), outer = padded(0x5c, DIGEST_BYTES);",
    reason: "the signed content overwrites what follows the pad",
  },
  {
    file: "lib/signing/signing.ts",
    was: "const most = HMAC_BLOCK + 3 * head.length + body.length;",
    is: "const most = HMAC_BLOCK + 4 * head.length + body.length;",
    reason: SCRATCH,
  },
  {
    file: "lib/signing/signing.ts",
    was: "const inner = most <= scratch.length ? scratch : new Uint8Array(most);",
    is: "const inner = most < scratch.length ? scratch : new Uint8Array(most);",
    reason: SCRATCH,
  },
  {
    file: "lib/signing/signing.ts",
    was: "for (let i = 0; i < DIGEST_BYTES; i++) {",
    is: "for (let i = 0; i <= DIGEST_BYTES; i++) {",
    reason: "a typed array ignores a write past its end",
  },
  {
    file: "actors/accounts/model/reach.ts",
    was: "const WIDTH: Record<KeyLevel, number> = { platform: 3, partner: 2, tenant: 1, identity: 0 };",
    is: "const WIDTH: Record<KeyLevel, number> = { platform: 4, partner: 2, tenant: 1, identity: 0 };",
    reason: "only the order of the widths is looked at",
  },
  {
    file: "lib/store/jobs/jobs.ts",
    was: "if (rung.size > 4_096) { for (const at of rung) if (at < now) rung.delete(at); }",
    is: "if (true || (rung.size > 4_096)) { for (const at of rung) if (at < now) rung.delete(at); }",
    reason: HOUSEKEEPING,
  },
  {
    file: "lib/store/jobs/jobs.ts",
    was: "if (rung.size > 4_096) { for (const at of rung) if (at < now) rung.delete(at); }",
    is: "if (rung.size >= 4_096) { for (const at of rung) if (at < now) rung.delete(at); }",
    reason: HOUSEKEEPING,
  },
  {
    file: "lib/store/jobs/jobs.ts",
    was: "if (rung.size > 4_096) { for (const at of rung) if (at < now) rung.delete(at); }",
    is: "if (rung.size > 4_096) { for (const at of rung) if (at <= now) rung.delete(at); }",
    reason: HOUSEKEEPING,
  },
  {
    file: "lib/store/jobs/jobs.ts",
    was: "const batchSize = Math.min(limit, 500);",
    is: "const batchSize = Math.max(limit, 500);",
    reason: BATCH,
  },
  {
    file: "lib/store/jobs/jobs.ts",
    was: "const batchSize = Math.min(limit, 500);",
    is: "const batchSize = Math.min(limit, 501);",
    reason: BATCH,
  },
  {
    file: "lib/store/jobs/jobs.ts",
    was: "const { untouched: _, early: __, ...rest }: Job & { untouched?: true; early?: true } = job;",
    is: "const { untouched: _, early: __, ...rest }: Job | { untouched?: true; early?: true } = job;",
    reason: TYPE,
  },
  {
    file: "lib/store/jobs/jobs.ts",
    was: "const { untouched: _, early: __, ...rest }: Job & { untouched?: true; early?: true } = job;",
    is: "const { untouched: _, early: __, ...rest }: Job & { untouched?: false; early?: true } = job;",
    reason: TYPE,
  },
  {
    file: "lib/store/jobs/jobs.ts",
    was: "const { untouched: _, early: __, ...rest }: Job & { untouched?: true; early?: true } = job;",
    is: "const { untouched: _, early: __, ...rest }: Job & { untouched?: true; early?: false } = job;",
    reason: TYPE,
  },
  {
    file: "lib/store/jobs/jobs.ts",
    was: "writes.push(...jobs.write(job, due, i > 0).writes);",
    is: "writes.push(...jobs.write(job, due, i > 1).writes);",
    reason: "the index rises in steps of 20, so it is never 1",
  },
  {
    file: "lib/store/jobs/jobs.ts",
    was:
      "const heads = await Promise.all(Array.from({ length: shards }, (_, shard) => headOfShard(kv, shard, 1)));",
    is:
      "const heads = await Promise.all(Array.from({ length: shards }, (_, shard) => headOfShard(kv, shard, 2)));",
    reason: FIRST_ROW,
  },
  {
    file: "lib/store/jobs/jobs.ts",
    was: "const wakeups = await firstRows(kv, jobKeys.wakeups(), 1);",
    is: "const wakeups = await firstRows(kv, jobKeys.wakeups(), 2);",
    reason: FIRST_ROW,
  },
  {
    file: "lib/store/jobs/jobs.ts",
    was: "return (await Array.fromAsync(kv.list<unknown>(range, { limit: 1 }))).length > 0;",
    is: "return (await Array.fromAsync(kv.list<unknown>(range, { limit: 2 }))).length > 0;",
    reason: FIRST_ROW,
  },
  {
    file: "actors/delivery/scheduling/pump/pump.ts",
    was: "#withQueues = false;",
    is: "#withQueues = true;",
    reason: "whoever starts the pump pokes it, which sets it",
  },
  {
    file: "actors/delivery/scheduling/pump/pump.ts",
    was: "#again = false;",
    is: "#again = true;",
    reason: "whoever starts the pump pokes it, which sets it",
  },
  {
    file: "actors/delivery/scheduling/pump/pump.ts",
    was: "if (this.#timer !== null) this.d.timers.cancel(this.#timer);",
    is: "if (true || (this.#timer !== null)) this.d.timers.cancel(this.#timer);",
    reason: NO_TIMER,
  },
  {
    file: "actors/delivery/scheduling/pump/pump.ts",
    was: "this.#timer = null;",
    is: ";",
    reason: NO_TIMER,
  },
  {
    file: "actors/delivery/scheduling/pump/pump.ts",
    was: "if (this.#stopped) return;",
    is: "if (this.#stopped) ;",
    reason: "the loop behind it does not turn while the pump is stopped",
  },
  {
    file: "actors/delivery/scheduling/pump/pump.ts",
    was: "if (this.#stopped) return;",
    is: "if (false && (this.#stopped)) return;",
    reason: "the loop behind it does not turn while the pump is stopped",
  },
  {
    file: "actors/delivery/scheduling/pump/pump.ts",
    was: "if (this.#stopped || due >= this.#timerDue) return;",
    is: "if (this.#stopped || due > this.#timerDue) return;",
    reason: "an alarm for the same moment is as good",
  },
  {
    file: "actors/delivery/scheduling/pump/pump.ts",
    was: "const FAR_PAGE = 500;",
    is: "const FAR_PAGE = 501;",
    reason: BATCH,
  },
  {
    file: "actors/delivery/scheduling/pump/pump.ts",
    was: "if (dueOf(far.from) < now - LATE_MS) far.from = within(jobKeys.jobsOfShard(shard), now - LATE_MS);",
    is: "if (dueOf(far.from) <= now - LATE_MS) far.from = within(jobKeys.jobsOfShard(shard), now - LATE_MS);",
    reason: "it may read the rows of one millisecond again",
  },
  {
    file: "actors/accounts/key_cache.ts",
    was: "let writes = 0;",
    is: "let writes = 1;",
    reason: COUNTED,
  },
  {
    file: "actors/accounts/key_cache.ts",
    was: "writes++;",
    is: "writes--;",
    reason: COUNTED,
  },
  {
    file: "routes/server/auth.ts",
    was: "deps: TokenDeps & AuthDeps,",
    is: "deps: TokenDeps | AuthDeps,",
    reason: TYPE,
  },
];
