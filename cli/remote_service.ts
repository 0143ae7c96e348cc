/** The service as `pylota-webhooks relay` reaches it: over HTTP, with receipts if its release has them (U1). */
import { type Refusal, refusalToKeep } from "../actors/outbox/relay/events.ts";
import {
  type ReceiptCheck,
  type ReceiptRequest,
  type RelayService,
  StaleReceipt,
} from "../actors/outbox/relay/service.ts";
import type { ApiError, FieldError } from "../lib/errors.ts";
import { readJson } from "../lib/json/json.ts";
import { SECOND_MS } from "../lib/limits.ts";
import type { Api, Json } from "./api.ts";
import { Refused } from "./command.ts";

/** A service without the relay's routes is asked for them again after this time. It may have been upgraded. */
const RETRY_ROUTES_MS = 10 * SECOND_MS;

/** An earlier release lacks the relay's routes, and a proxy that was set up for one may block them. */
const lacksRoute = ({ code, status = 0 }: Refused): boolean =>
  code === "route_not_found" || code === "unexpected_answer" && [401, 403, 404, 405].includes(status);

/** A release up to 0.12.0 refuses the whole request for this field. */
const lacksTimes = (error: unknown): boolean =>
  error instanceof Refused && error.code === "invalid_request" && error.message.includes("emitted_at_ms");

export class RemoteService implements RelayService {
  #lacksRoutesUntil = -Infinity;
  #lacksTimesUntil = -Infinity;

  /** @param warned is told each warning about an accepted event */
  constructor(
    readonly api: Pick<Api, "call">,
    readonly clock: () => number,
    readonly warned?: (warning: FieldError) => void,
  ) {}

  /** @throws Refused when the service takes nothing, StaleReceipt */
  async send(
    events: readonly string[],
    receipt?: ReceiptRequest,
    emittedAt?: readonly number[],
  ): Promise<(Refusal | null)[]> {
    const unreadable = new Map<number, Refusal>();
    const sent = events.map((text, place) => {
      try {
        readJson(text);
        return text; // as it was written
      } catch (error) {
        // PostgreSQL takes more as JSON than the service, which would refuse the whole request. Without its data the
        // event is refused alone, and holds up its owner.
        const { code, message, fix } = error as ApiError;
        unreadable.set(place, { code, message, fix });
        return JSON.stringify({ ...JSON.parse(text), data: undefined });
      }
    });
    const response = await this.#post(`"events":[${sent.join(",")}]`, receipt, emittedAt);
    if (response.stale) throw new StaleReceipt();
    const results: { error?: Refusal; tenant_id?: string; warnings?: FieldError[] }[] = response.data;
    for (const warning of results.flatMap(({ warnings }) => warnings ?? [])) this.warned?.(warning);
    if (response.receipt) {
      receipt?.issued({
        id: response.receipt,
        tenants: results.map(({ tenant_id }) => tenant_id ?? null),
      });
    }
    return results.map(({ error }, place) => {
      const refusal = unreadable.get(place) ?? error;
      return refusal === undefined ? null : refusalToKeep(refusal);
    });
  }

  async check(receipt: string, tenants: readonly string[]): Promise<ReceiptCheck | null> {
    const response = await this.#callIfKnown("/v1/relay/check", { receipt, tenants });
    return response && { surviving: response.surviving, deletedTenants: response.deleted_tenants };
  }

  /** @param members of the request's body, as JSON */
  async #post(
    members: string,
    receipt: ReceiptRequest | undefined,
    emittedAt?: readonly number[],
  ): Promise<Json> {
    if (emittedAt !== undefined && this.clock() >= this.#lacksTimesUntil) {
      try {
        return await this.#post(`"emitted_at_ms":[${emittedAt}],${members}`, receipt);
      } catch (error) {
        if (!lacksTimes(error)) throw error;
        this.#lacksTimesUntil = this.clock() + RETRY_ROUTES_MS;
      }
    }
    return (receipt &&
      await this.#callIfKnown("/v1/relay/events", `{"after":${JSON.stringify(receipt.after)},${members}}`)) ??
      await this.api.call("POST", "/v1/events/batch", `{"in_order":true,${members}}`);
  }

  /** Null: the service has no such route. */
  async #callIfKnown(path: string, body: unknown): Promise<Json> {
    if (this.clock() < this.#lacksRoutesUntil) return null;
    try {
      return await this.api.call("POST", path, body);
    } catch (error) {
      if (!(error instanceof Refused && lacksRoute(error))) throw error;
      this.#lacksRoutesUntil = this.clock() + RETRY_ROUTES_MS;
      return null;
    }
  }
}
