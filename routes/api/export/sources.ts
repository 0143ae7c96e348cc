/** What the exports read, and their CSV columns. Rows come from the lists' own handlers, so reach and filters are theirs. */
import { scanEndpointsWithFailures } from "../../../actors/accounts/tenants/lists.ts";
import { reachesEvent } from "../../../actors/accounts/model/reach.ts";
import { actorText } from "../../../actors/audit/actor_text.ts";
import { fallbackUrls } from "../../../actors/delivery/attempts/called_urls.ts";
import { maskQuery } from "../../../lib/http/auth/token_url.ts";
import { ulidOfEventId } from "../../../lib/ids.ts";
import { JsonText, readJson } from "../../../lib/json/json.ts";
import { readingMs } from "../../../lib/json/large.ts";
import { type Budget, untimed } from "../../../lib/runtime/budget.ts";
import { keysOfIds } from "../../../lib/store/events/event_ids.ts";
import type { StoredRow } from "../../../lib/store/events/event_row.ts";
import { loadEvents } from "../../../lib/store/events/event_store.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { FAILURE_STATUSES } from "../../../lib/store/rows/failures.ts";
import type { AttemptStatus } from "../../../lib/store/rows/attempts.ts";
import { LIST_LIMIT_MAX, MAX_ENVELOPE_BYTES } from "../../../lib/limits.ts";
import type { Uses } from "../../server/table.ts";
import { type AuditEntry, auditNames } from "../audit/names.ts";
import { type DeliveryListContext, listDeliveries } from "../endpoints/list_deliveries.ts";
import type { Column, Row } from "./formats.ts";

/** Envelopes that an export encodes in one step (L1). */
const EXPORT_PAYLOADS_PER_PAGE = 4;

interface ListPage {
  data: unknown[];
  next_cursor: string | null;
}

/** Every page of a list. */
export async function* pagesOf(
  read: (paging: { limit: number; cursor: string | undefined }) => Promise<ListPage>,
): AsyncGenerator<Row[], void> {
  let cursor: string | undefined;
  do {
    const page = await read({ limit: LIST_LIMIT_MAX, cursor });
    yield page.data as Row[];
    cursor = page.next_cursor ?? undefined;
  } while (cursor !== undefined);
}

export const EVENT_COLUMNS: readonly Column[] = [
  "occurred_at",
  "id",
  "event_id",
  "type",
  "tenant_id",
  "owner_id",
  "sequence",
  ["channels", (row) => row.channels?.join(",")],
  "identity_id",
  "erased",
  ["delivery_status", (row) => row.delivery?.status],
];
export const PAYLOAD_COLUMN: Column = ["payload", (row) => (row.payload as JsonText | null)?.text];

/** Adds each event's envelope as `payload`, with its exact text, and any `headers` and `versions`. Null: it is erased. */
export async function* withPayloads(
  { services: { kv }, key, budget }: { services: Uses<"kv">; key: KeyRow; budget: Budget },
  pages: AsyncIterable<Row[]>,
): AsyncGenerator<Row[], void> {
  async function withPayload(row: Row): Promise<Row> {
    const scope: Scope = row.tenant_id === null
      ? { level: "platform" }
      : { level: "tenant", tenant: row.tenant_id };
    const own = row.event_id === row.id ? null : ulidOfEventId(row.id);
    const sees = (event: StoredRow): boolean => reachesEvent(key, event);
    let events = await loadEvents(kv, own === null ? [] : [own], sees);
    // A computed id does not hold the event's key, nor does a producer's id that went out itself.
    if (events.size === 0) events = await loadEvents(kv, await keysOfIds(kv, [row.id], scope, sees), sees);
    const { body = null, extras } =
      [...events.values()].find(({ owner }) => owner === (row.owner_id ?? "")) ?? {};
    if (body === null) return { ...row, payload: null };
    const read = (json: Uint8Array): Promise<JsonText> =>
      untimed(budget).run(readingMs(json.length), () => {
        const text = new TextDecoder().decode(json);
        // Only the text is exported, and a large one cannot be checked in one piece (L1).
        return json.length > MAX_ENVELOPE_BYTES ? new JsonText(text, undefined) : readJson(text);
      });
    const versions: Record<string, JsonText> = {};
    for (const { name, data } of extras?.forms ?? []) versions[name] = await read(data);
    return {
      ...row,
      payload: await read(body),
      ...extras?.headers && { headers: extras.headers },
      ...extras?.forms[0] && { versions },
    };
  }
  for await (const rows of pages) {
    if (rows.length === 0) yield rows;
    for (let i = 0; i < rows.length; i += EXPORT_PAYLOADS_PER_PAGE) {
      const some = rows.slice(i, i + EXPORT_PAYLOADS_PER_PAGE);
      // A source's payload may be as large as ten others, so it gets a step of its own.
      const steps = some.some(({ owner_kind }) => owner_kind === "source")
        ? some.map((row) => [row])
        : [some];
      for (const step of steps) yield await Promise.all(step.map(withPayload));
    }
  }
}

export const DELIVERY_COLUMNS: readonly Column[] = [
  "created_at",
  "id",
  "webhook_id",
  "webhook_url",
  "tenant_id",
  "event_id",
  ["producer_event_id", (row) => row.event.event_id],
  "event_type",
  "owner_id",
  "attempt",
  "status",
  "http_status",
  "error",
  "cause",
  "duration_ms",
  "next_attempt_at",
  "explanation",
];

type DeliveryContext = Omit<DeliveryListContext, "endpoint" | "query"> & {
  query: Omit<DeliveryListContext["query"], "limit" | "cursor">;
};

export async function* deliveriesOf(
  ctx: DeliveryContext,
  endpoint: EndpointRow,
  statuses?: readonly AttemptStatus[],
): AsyncGenerator<Row[], void> {
  const fallback = fallbackUrls(ctx.services.kv, endpoint);
  // A query may hold a credential, and exported files get passed on.
  const withUrls = async (row: Row): Promise<Row> => {
    const url = row.url && maskQuery(row.url);
    return { ...row, url, webhook_url: url ?? maskQuery(await fallback(Date.parse(row.created_at))) };
  };
  const pages = pagesOf((paging) =>
    listDeliveries({ ...ctx, endpoint, query: { ...ctx.query, ...paging } }, statuses)
  );
  for await (const rows of pages) yield await Promise.all(rows.map(withUrls));
}

/** Endpoint by endpoint, for all that are in the scope or below it. The caller has checked that the key reaches it. */
export async function* failedAttemptsIn(ctx: DeliveryContext, scope: Scope): AsyncGenerator<Row[], void> {
  for await (const endpoint of scanEndpointsWithFailures(ctx.services, scope)) {
    if (endpoint === null) yield [];
    else yield* deliveriesOf(ctx, endpoint, FAILURE_STATUSES);
  }
}

export const AUDIT_COLUMNS: readonly Column[] = [
  "at",
  "id",
  "action",
  "subject",
  "key_id",
  "tenant_id",
  "partner_id",
  "subject_name",
  "actor_name",
  "tenant_name",
  ["actor_type", (row) => row.actor.type],
  ["actor_id", (row) => row.actor.id],
  ["actor_email", (row) => row.actor.email],
  [
    "link_created_by",
    ({ actor: { link_created_by: creator } }) => creator && (creator.email ?? actorText(creator)),
  ],
  ["changes", (row) => JSON.stringify(row.changes)],
];

/** Adds the names that the console's audit log shows. */
export async function* withAuditNames(
  { services: { kv }, key }: { services: Uses<"kv">; key: KeyRow },
  pages: AsyncIterable<Row[]>,
): AsyncGenerator<Row[], void> {
  for await (const rows of pages) {
    const names = await auditNames({ kv, key }, rows as AuditEntry[]);
    yield names.map(({ subject, actor, tenant }, i) => ({
      ...rows[i],
      subject_name: subject.text,
      actor_name: actor.text,
      tenant_name: tenant?.text ?? null,
    }));
  }
}
