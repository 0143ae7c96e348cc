/** What the rows of a dialect declare. Only `missingTenant` also serves rows of `/v1`. */
import type { EventKey, TenantId } from "../../../lib/ids.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { BaseContext, Reply } from "../table.ts";
import type { PlainRequest } from "../../../lib/listen/plain_messages.ts";

export type BeforeScope<Params, Body, Needs> = Pick<
  BaseContext<Params, never, Body, KeyRow, Needs>,
  "params" | "body" | "json" | "key" | "admission" | "services"
>;

export interface DialectOptions<Params, Body, Needs> {
  /** Whether a response kept for an idempotency key is still of use. If not, a repeat runs again. */
  isUsable?: ((response: string, services: Needs) => Promise<boolean>) | undefined;
  /**
   * The handler appends one event through `keyedEvent`, and no response is kept.
   * This builds the reply to a repeat from the first request's event.
   */
  replay?: ((event: EventKey, url: URL, services: Needs) => Promise<Reply<number>>) | undefined;
  /**
   * Whether the request is a get-or-create, which callers send before each event. Such a request is limited like an
   * event, and the row's others as requests. The handler charges its tenant (`Admission.shared`).
   */
  getsOrCreates?: ((request: PlainRequest) => boolean) | undefined;
  /**
   * Called when the path names no tenant, once the body is checked.
   * @returns the tenant that the body says to create
   * @throws ApiError 404 when it says nothing
   */
  missingTenant?: ((ctx: BeforeScope<Params, Body, Needs>) => Promise<TenantId>) | undefined;
}
