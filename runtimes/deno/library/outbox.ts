/** The library's outbox: `actors/outbox/atomic_outbox.ts` with plain strings and an error of its own. */
import * as z from "zod";
import { auditWrites } from "../../../actors/audit/write.ts";
import { eventChannels } from "../../../lib/events/channels.ts";
import { PRIORITIES, type Priority } from "../../../lib/events/priority.ts";
import { ApiError } from "../../../lib/errors.ts";
import { aKind, GIVEN_ID_RULE, parseGivenId, parseId } from "../../../lib/ids.ts";
import { fieldErrors, validate } from "../../../lib/json/validate.ts";
import { realClock, realIds, realNow } from "../../../lib/runtime/ports.ts";
import { makeOutbox as makeRows } from "../../../actors/outbox/atomic_outbox.ts";
import { FIRST_USE_ACTION } from "../../../actors/event_types/first_use.ts";
import { catalogue } from "../../../actors/owner_kinds.ts";
import { checkForms } from "../../../clients/js/internal/extras.js";
import { stringify } from "../../../clients/js/internal/json.js";
import { GuardedClock } from "../../../lib/store/clock/guarded_clock.ts";
import { IN_PROCESS } from "../../../lib/store/drivers/driver.ts";
import { MIN_STEP_MS } from "../../../lib/store/clock/clock_state.ts";
import { extrasIn, extrasShape } from "../../../actors/ingest/event_schema.ts";
import type { SentExtras } from "../../../actors/event_types/check_extras.ts";
import { membersOf, readJson } from "../../../lib/json/json.ts";
import { makeDirectory } from "../../../actors/delivery/endpoints/directory.ts";
import { logEventWarnings } from "../../../clients/js/internal/warnings.js";

/** What {@link Outbox.append} takes. */
export interface OutboxEvent {
  /** The tenant it belongs to: `ten_…`. */
  tenant: string;
  /** Your own key of the thing that changed, 1 to 256 bytes. Its events are numbered in order. */
  owner: string;
  /** A registered type, such as `order.paid` or `orders/create`. */
  type: string;
  /** A JSON value that the type's schema accepts. A `Set` becomes an array, and a `Map` an object. */
  data: unknown;
  /**
   * An id of your own, made from what happened: 1 to 256 bytes without control characters. If this owner has it
   * already, you get that event and nothing is appended. Receivers do not see it.
   */
  eventId?: string;
  /**
   * Up to 10 names such as `project_7`. An endpoint with channels gets the event only if they have one in common.
   */
  channels?: readonly string[] | null;
  /** Up to 20 headers for each request of this event, such as `{ "X-Shop": "7" }`. */
  headers?: Readonly<Record<string, string>> | null;
  /** Older forms of `data`, by payload version. */
  versions?: Readonly<Record<string, unknown>> | null;
  /** `"low"` lets other events go first, as for an import. Default: `"normal"`. */
  priority?: "low" | "normal" | null;
}

/** An event that was put on an operation. It exists once the operation has committed. */
export interface AppendedEvent {
  /** `evt_…`: the `webhook-id` of its deliveries. */
  id: string;
  /** The id that you gave it. */
  eventId: string | null;
  /** Its type. */
  type: string;
  /** Its number among the owner's events. It strictly increases and is never reused. */
  sequence: number;
  /** When it occurred, as its envelope says. */
  occurredAt: Date;
  /** The `eventId` had been appended before. The other fields are those of the first event. */
  duplicate: boolean;
  /** Such as a payload version whose form is missing. Each is also logged once. Absent: none. */
  warnings?: { path: string; message: string }[];
}

/** Settings of an outbox. */
export interface OutboxOptions {
  /**
   * Whether a commit rings `kv.enqueue`. That wakes a service at once, when it is in this process or the KV
   * has queues. Without it, and for a service in another process, delivery begins within a second or two.
   * Default `false`: not every platform has queues.
   */
  doorbell?: boolean;
  /**
   * `"register"`: an event of an unknown type registers it for all tenants, without a schema and in the same
   * commit. The service's `PM_UNKNOWN_TYPES` does not apply here, and a tenant's policy
   * `unknown_types` overrides it. Default `"refuse"`.
   */
  unknownTypes?: "refuse" | "register";
}

/** Appends events to your own commits. Made by {@link makeOutbox}. */
export interface Outbox {
  /**
   * Puts an event on an operation, beside your own checks and writes. Call it once for each event, then
   * commit the operation with {@link Outbox.commit}.
   *
   * @throws {OutboxError} `invalid_request` for an unknown type, data its schema refuses or a bad key,
   * channel, header, version or priority; `tenant_not_found`; `invalid_state` while the store
   * belongs to a service before the previous release.
   */
  append(operation: Deno.AtomicOperation, event: OutboxEvent): Promise<AppendedEvent>;
  /**
   * Commits an operation with events. `ok: false` means that somebody else was faster: build the operation
   * again, events included.
   *
   * `operation.commit()` does the same on a file. On Deno Deploy and behind a URL it can answer `ok: false` for
   * a commit that was written, and whoever built it again would have two events.
   */
  commit(operation: Deno.AtomicOperation): Promise<Deno.KvCommitResult | Deno.KvCommitError>;
}

/** The event cannot be appended. Nothing was put on the operation. */
export class OutboxError extends Error {
  /** Always `OutboxError`. */
  override name = "OutboxError";
  /** Made by {@link Outbox.append}. */
  constructor(
    /** A code of the HTTP API: `invalid_request`, `tenant_not_found`, `invalid_state`, `payload_too_large`. */
    readonly code: string,
    message: string,
    /** What to do about it. */
    readonly fix: string,
    /** Which fields break which rules. */
    readonly errors: readonly { path: string; message: string }[] = [],
  ) {
    super(message);
  }
}

/**
 * An outbox over the KV that a service runs on. The service must have started on it once, and the tenant and
 * the type must exist.
 *
 * @example An order and its event in one commit
 * ```ts ignore
 * import { makeOutbox } from "@pylota/webhooks";
 *
 * async function pay(kv: Deno.Kv, tenant: string, orderId: string) {
 *   const outbox = makeOutbox(kv);
 *   for (;;) {
 *     const order = await kv.get<{ state: string }>(["order", orderId]);
 *     const operation = kv.atomic().check(order).set(["order", orderId], { ...order.value, state: "paid" });
 *     const event = await outbox.append(operation, {
 *       tenant,
 *       owner: orderId,
 *       type: "order.paid",
 *       data: { order_id: orderId },
 *     });
 *     if ((await outbox.commit(operation)).ok) return event;
 *   }
 * }
 * ```
 */
export function makeOutbox(kv: Deno.Kv, options: OutboxOptions = {}): Outbox {
  const { now } = new GuardedClock({ wall: realNow, clock: realClock, heartbeats: IN_PROCESS }, null);
  const ids = realIds(now, MIN_STEP_MS);
  const audit = async (subject: string) =>
    auditWrites({ now, ids }, {
      action: FIRST_USE_ACTION,
      by: null,
      tenant: null,
      partner: null,
      subject,
    });
  const rows = makeRows({
    kv,
    now,
    ids,
    catalogue,
    stringify: dataText,
    doorbell: options.doorbell ?? false,
    sender: { scope: { level: "platform" }, audit },
    directory: makeDirectory({ kv, now, clock: realClock }),
    unknownTypes: options.unknownTypes,
  });
  return {
    async append(operation, event) {
      try {
        refuseUnknownFields(event);
        const { eventId } = event;
        const { id, event_id, type, sequence, occurred_at, duplicate, warnings } = await rows.append(
          operation,
          {
            tenant: tenantOf(event.tenant),
            owner: event.owner,
            type: event.type,
            data: event.data,
            event_id: eventId === undefined ? undefined : givenOf(eventId),
            channels: event.channels === undefined ? undefined : channelsOf(event),
            priority: checkedPriority(event.priority ?? "normal"),
            ...(event.headers ?? event.versions ?? null) !== null && extrasOf(event),
          },
        );
        logEventWarnings({ warnings });
        const occurredAt = new Date(occurred_at);
        return { id, eventId: event_id, type, sequence, occurredAt, duplicate, ...warnings && { warnings } };
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        const { code, message, fix, details } = error;
        throw new OutboxError(code, message, fix, details?.errors as OutboxError["errors"] | undefined);
      }
    },
    commit: rows.commit,
  };
}

const FIELDS: readonly string[] = [
  "tenant",
  "owner",
  "type",
  "data",
  "eventId",
  "channels",
  "headers",
  "versions",
  "priority",
] satisfies (keyof OutboxEvent)[];

/** A misspelt `eventId` would otherwise let a repeat become a second event. */
function refuseUnknownFields(event: OutboxEvent): void {
  for (const [name, value] of Object.entries(event)) {
    if (value !== undefined && !FIELDS.includes(name)) refuse(name, `is not one of ${FIELDS.join(", ")}`);
  }
}

const tenantOf = (text: string) =>
  parseId("tenant", text) ?? refuse("tenant", `must be ${aKind("tenant")} id`);
const givenOf = (text: string) => parseGivenId(text) ?? refuse("eventId", GIVEN_ID_RULE);

const checkedPriority = (given: unknown): Priority =>
  PRIORITIES.find((one) => one === given) ?? refuse("priority", 'must be "low" or "normal"');

const hasChannels = z.object({ channels: eventChannels });

function channelsOf(event: OutboxEvent): string[] | null | undefined {
  const parsed = hasChannels.safeParse(event);
  if (parsed.success) return parsed.data.channels;
  const { path, message } = fieldErrors(parsed.error)[0]!;
  return refuse(path, message);
}

function dataText(data: unknown): string | undefined {
  try {
    checkForms({ data });
    return stringify(data);
  } catch (error) {
    return refuse("data", `must be JSON (${(error as Error).message})`);
  }
}

const hasExtras = z.object(extrasShape);

function extrasOf({ headers, versions }: OutboxEvent): SentExtras {
  let text: string;
  try {
    checkForms({ versions });
    text = stringify({
      headers: headers instanceof Headers ? Object.fromEntries(headers) : headers,
      versions,
    })!;
  } catch (error) {
    return refuse(
      versions ? "versions" : "headers",
      `must be JSON (${(error as Error).message.split("\n")[0]})`,
    );
  }
  const json = readJson(text, "versions");
  const parsed = validate(hasExtras, json.value);
  if (parsed.success) return extrasIn(membersOf(json)!);
  const { path, message } = fieldErrors(parsed.error)[0]!;
  return refuse(path, message);
}

function refuse(path: string, message: string): never {
  const text = `Cannot append: ${path} ${message}.`;
  throw new OutboxError("invalid_request", text, "Correct it.", [{ path, message }]);
}
