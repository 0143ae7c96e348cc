/** The service as `pylota-webhooks relay` reaches it: over HTTP. */
import { type Refusal, refusalToKeep } from "../actors/outbox/relay/events.ts";
import {
  type ReceiptCheck,
  type ReceiptRequest,
  type RelayService,
  StaleReceipt,
} from "../actors/outbox/relay/service.ts";
import type { ApiError, FieldError } from "../lib/errors.ts";
import { readJson } from "../lib/json/json.ts";
import { DEFAULT_RETAINED_MS } from "../lib/postgres/outbox_retention.ts";
import type { Api } from "./api.ts";

export class RemoteService implements RelayService {
  /** @param warned is told each warning about an accepted event */
  constructor(
    readonly api: Pick<Api, "call">,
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
    const fields = JSON.stringify({ after: receipt?.after ?? null, emitted_at_ms: emittedAt }).slice(1, -1);
    const response = await this.api.call("POST", "/v1/relay/events", `{${fields},"events":[${sent}]}`);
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

  async check(receipt: string, tenants: readonly string[], withdrawnAfter?: number): Promise<ReceiptCheck> {
    const response = await this.api.call("POST", "/v1/relay/check", {
      receipt,
      tenants,
      withdrawn_after: withdrawnAfter,
    });
    const { withdrawn } = response;
    return {
      surviving: response.surviving,
      deletedTenants: response.deleted_tenants,
      keepMs: response.keep_ms ?? DEFAULT_RETAINED_MS,
      withdrawn: withdrawn && { ...withdrawn, hasMore: withdrawn.has_more },
    };
  }
}
