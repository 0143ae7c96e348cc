/**
 * Idempotency by the rules of Svix's API: a request with the token, key and URL of an earlier one gets that one's
 * response, whatever its body is. Only a 2xx is kept, for 12 hours. While the first request runs, a repeat waits: in
 * memory within one instance, by polling across instances. It runs itself if the first one fails, or has died.
 *
 * A response may hold secrets. It is encrypted under a key that is derived from the request's token, so only a repeat
 * can read it, and a rotation of the master key need not know of it.
 */
import { createHmac } from "node:crypto";
import { ApiError } from "../../../lib/errors.ts";
import { FIRST_RESPONSE_LEASE_MS, FIRST_RESPONSE_TTL_MS, SECOND_MS } from "../../../lib/limits.ts";
import { KeyedMutex } from "../../../lib/runtime/keyed_mutex.ts";
import { makeSealer, type Sealer } from "../../../lib/runtime/seal.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { setRow } from "../../../lib/store/kv.ts";
import { controlKeys, type IdempotencyRow, type KeyRow } from "../../../lib/store/rows/control.ts";
import { storeFault } from "../../../lib/store/store_fault.ts";
import type { Services } from "../services.ts";
import type { Route } from "../table.ts";
import { abandon } from "./claims.ts";
import type { SecretRequestKey } from "./request_key.ts";
import { type Claimed, readResponse, writeResponse } from "./rows.ts";

const FIRST_POLL_MS = 25, MAX_POLL_MS = SECOND_MS / 2;
const RUNNING = new WeakMap<Services, KeyedMutex>();
const encoder = new TextEncoder(), decoder = new TextDecoder();

/** A response without its headers. `body` is JSON text, or "" for none. */
export interface Outcome {
  status: number;
  body: string;
  replayed?: true;
}

export class FirstResponse {
  readonly #id: Claimed["id"];

  constructor(
    readonly d: Services,
    key: KeyRow,
    readonly requestKey: SecretRequestKey,
    readonly isUsable: Route["isUsable"],
  ) {
    this.#id = ["digest", key.tenant_id ?? key.partner_id ?? "platform", requestKey.digest];
  }

  /** The response that an earlier request got. Null: there is none, or it still runs. */
  async kept(): Promise<Outcome | null> {
    return (await this.#read()).outcome;
  }

  /** Runs the request unless an earlier one has a response. */
  once(request: () => Promise<Outcome>): Promise<Outcome> {
    return this.#alone(async () => {
      const claim = await this.#claim();
      if (!("versionstamp" in claim)) return claim;
      // If the key cannot be freed, its lease ends.
      const free = (): Promise<void> => abandon(this.d, claim).catch(() => {});
      const outcome = await request().catch(async (thrown) => {
        // Where nobody knows what was written, a repeat must not run now.
        if (storeFault(thrown) !== "broken") await free();
        throw thrown;
      });
      await (outcome.status < 300 ? this.#keep(claim, outcome) : free());
      return outcome;
    });
  }

  /** For a get-or-create, which is safe to repeat: it takes no lease, and only a 201 costs a commit. */
  onceIfCreated(request: () => Promise<Outcome>): Promise<Outcome> {
    return this.#alone(async () => {
      const found = await this.#read(), { versionstamp } = found;
      if (found.outcome !== null) return found.outcome;
      const outcome = await request();
      if (outcome.status === 201) await this.#keep(this.#claimOf(versionstamp), outcome);
      return outcome;
    });
  }

  #alone<T>(work: () => Promise<T>): Promise<T> {
    let running = RUNNING.get(this.d);
    if (running === undefined) RUNNING.set(this.d, running = new KeyedMutex());
    return running.run(this.requestKey.digest, work);
  }

  async #read(): Promise<{ outcome: Outcome | null; isRunning: boolean; versionstamp: string | null }> {
    const { value, versionstamp } = await this.d.kv.get(controlKeys.idempotency(...this.#id));
    const row = value !== null && value.expires_at > this.d.now() ? value : null;
    const outcome = row?.response ? await this.#open(row.response) : null;
    return { outcome, isRunning: row?.response === null, versionstamp };
  }

  /** Takes the key's lease, or returns the response of the request that had it. */
  async #claim(): Promise<Claimed | Outcome> {
    const key = controlKeys.idempotency(...this.#id);
    for (let waitedMs = 0; waitedMs <= FIRST_RESPONSE_LEASE_MS + SECOND_MS;) {
      const found = await this.#read(), { versionstamp } = found;
      if (found.outcome !== null) return found.outcome;
      if (!found.isRunning) {
        const lease = setRow(key, this.#row(FIRST_RESPONSE_LEASE_MS), { expireIn: FIRST_RESPONSE_TTL_MS });
        const unit = { tenant: this.#id[1], checks: [{ key, versionstamp }], writes: [lease] };
        const settled = await this.d.committer.commit(unit);
        if (settled.ok) return this.#claimOf(settled.versionstamp);
      }
      const ms = Math.min(FIRST_POLL_MS + waitedMs, MAX_POLL_MS);
      await pause(ms, this.d.timers);
      waitedMs += ms;
    }
    throw new ApiError(
      "unavailable",
      "Cannot respond yet: another request under this idempotency key is still running.",
      "Send the same request again in a moment.",
    );
  }

  #claimOf(versionstamp: string | null): Claimed {
    return {
      id: this.#id,
      fingerprint: "",
      versionstamp,
      startedAt: 0,
      ran: null,
      parts: new Map(),
      commits: new Map(),
    };
  }

  #row(ms: number): IdempotencyRow {
    const now = this.d.now();
    return { fingerprint: "", response: null, started_at: now, expires_at: now + ms };
  }

  /** Never fails: the change is made, so the caller gets its response. */
  async #keep(claim: Claimed, { status, body }: Outcome): Promise<void> {
    try {
      const sealed = await this.#sealer().seal(encoder.encode(body), this.requestKey.digest);
      await writeResponse(this.d, claim, this.#row(FIRST_RESPONSE_TTL_MS), status, sealed);
    } catch {
      this.d.log.error("idempotency_not_kept");
    }
  }

  async #open(response: NonNullable<IdempotencyRow["response"]>): Promise<Outcome | null> {
    const sealed = await readResponse(this.d.kv, this.#id, response);
    const body = decoder.decode(await this.#sealer().open(sealed, this.requestKey.digest));
    if (await this.isUsable?.(body, this.d) === false) return null;
    return { status: response.status, body, replayed: true };
  }

  #sealer(): Sealer {
    const key = createHmac("sha256", "first response").update(this.requestKey.secret).digest();
    return makeSealer(new Uint8Array(key), null, this.d.random);
  }
}
