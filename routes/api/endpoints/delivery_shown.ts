/** An attempt as the API shows it, alone or with what was sent and what came back. */
import * as z from "zod";
import { type CalledUrl, readCalledUrls } from "../../../actors/delivery/attempts/called_urls.ts";
import { spellingsOfAttempt } from "../../../actors/delivery/model/request_format.ts";
import { CAUSES } from "../../../lib/destinations/causes.ts";
import { explain } from "../../../lib/destinations/diagnosis.ts";
import type { EventKey } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import {
  attemptError,
  type AttemptRow,
  attemptStatus,
  failedAddress,
  timing,
} from "../../../lib/store/rows/attempts.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { scheduledAttemptOf } from "../../../actors/delivery/attempts/early_retries.ts";
import { reachesEvent, readsAnswers } from "../../../actors/accounts/model/reach.ts";
import { requestFormat } from "../../../actors/accounts/endpoints/settings/request_format.ts";
import { type GivenIds, givenIds } from "../../../lib/store/events/event_ids.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { instantShown, iso, isoOrNull } from "../../server/schemas.ts";
import { idOf, type Uses } from "../../server/table.ts";
import { bothIds } from "../events/event_named.ts";
import { spellingsShown, transformedShown } from "../transformations.ts";
import { MISSING_REASONS, type MissingReason } from "../../../actors/delivery/attempts/responses/missing.ts";
import { blameSender, type MissingForm } from "../../../lib/events/missing_forms.ts";

export const deliveryShown = z.object({
  id: idOf("delivery"),
  webhook_id: idOf("endpoint"),
  tenant_id: idOf("tenant").nullable(),
  event_id: idOf("event").meta({ description: "The event's `id`." }),
  event: z.object(bothIds),
  event_type: z.string(),
  owner_id: z.string().nullable().meta({
    description: "The event's owner. Null: it has none, or it is no longer stored or out of the key's reach.",
  }),
  attempt: z.int(),
  first_attempt: z.int(),
  early: z.boolean().meta({
    description: "Whether it was made ahead of the retry schedule, by a catch-up or on request.",
  }),
  scheduled_attempts: z.int().meta({
    description: "How many attempts of the retry schedule are used, this one included. Early ones use none.",
  }),
  status: attemptStatus,
  http_status: z.int().nullable(),
  error: attemptError.nullable(),
  cause: z.string().nullable().meta({
    description: "More precise than `error`. Null: nothing more is known. Later releases may add to these: " +
      [...CAUSES.keys()].map((cause) => `\`${cause}\``).join(", ") + ".",
  }),
  explanation: z.string().nullable().meta({
    description: "For people: why the attempt failed, and what usually helps. Null: it did not fail.",
  }),
  duration_ms: z.int(),
  next_attempt_at: instantShown.nullable(),
  created_at: instantShown,
  url: z.string().nullable().meta({
    description:
      "The URL that was called, also if the endpoint has another by now. A chat's ends in `***`. " +
      "Null: there was no request, the URL was not recorded, or the key may not read endpoints.",
  }),
});
type DeliveryShown = z.infer<typeof deliveryShown>;

export const showDelivery = (
  endpoint: Pick<EndpointRow, "id" | "source">,
  row: AttemptRow,
  given: GivenIds,
  owners: ReadonlyMap<EventKey, string>,
  urlOf: CalledUrl,
): DeliveryShown => ({
  id: row.id,
  webhook_id: endpoint.id,
  tenant_id: row.tenant_id,
  event_id: row.event_id,
  event: { id: row.event_id, event_id: given.get(row.event) ?? null },
  event_type: row.event_type,
  owner_id: owners.get(row.event) || null,
  attempt: row.attempt,
  first_attempt: row.first_attempt,
  early: row.early ?? false,
  scheduled_attempts: scheduledAttemptOf(row),
  status: row.status,
  http_status: row.http_status,
  error: row.error,
  cause: row.cause ?? null,
  explanation: explain(row, endpoint),
  duration_ms: row.duration_ms,
  next_attempt_at: isoOrNull(row.next_attempt_at),
  created_at: iso(row.created_at),
  url: urlOf(row),
});

/** What `showDelivery` needs of the attempts' events. */
export const givenOfAttempts = (kv: Kv, rows: readonly AttemptRow[]): Promise<GivenIds> =>
  givenIds(kv, rows.map(({ event, event_id }) => ({ key: event, id: event_id, given: true })));

/** The owners of the attempts' events, as far as the key reaches them. An attempt's row does not hold it. */
export async function ownersOfAttempts(
  kv: Kv,
  rows: readonly AttemptRow[],
  key: KeyRow,
): Promise<Map<EventKey, string>> {
  const events = await readRows(kv, [...new Set(rows.map(({ event }) => event))]);
  const shown = [...events].filter(([, row]) => row.kind !== "platform" && reachesEvent(key, row));
  return new Map(shown.map(([at, row]) => [at, row.owner]));
}

export const missingFormShown = z.object({
  version: z.string(),
  error: z.string().meta({ description: "How the payload fails that version's schema." }),
  explanation: z.string().meta({ description: "For people." }),
}).optional().meta({
  description:
    "Present when the sender left out the form of the endpoint's payload version, until the payload is erased.",
});

export const showMissingForm = (missing: MissingForm | undefined): z.infer<typeof missingFormShown> =>
  missing &&
  {
    version: missing.version,
    error: missing.error,
    explanation: blameSender(missing.version, missing.error),
  };

const headers = z.record(z.string(), z.string());
const sharedResponse = z.object({ delivery_id: idOf("delivery").nullable() }).optional().meta({
  description:
    "Present when the response is stored with another attempt, which got the same status and body. `headers` then " +
    "has only this attempt's own request ids, such as `x-request-id`, and `location`. `delivery_id` is the attempt " +
    "that has all of its headers, or null if it is not known.",
});
const sameAnswer = z.object({ count: z.int(), since: instantShown });
/** One attempt, with what was sent and what came back. */
export const exchangeShown = deliveryShown.extend({
  request: z.object({
    url: z.string(),
    address: z.string().nullable(),
    failed_addresses: z.array(failedAddress).optional().meta({
      description:
        "Other addresses of the host that this attempt dialled. Nothing was sent to them. Absent: none.",
    }),
    headers,
    header_spellings: spellingsShown,
  }).nullable().meta({
    description: "The request, without the event itself. Stored for failed attempts, for tests and with " +
      "`keep_successful_responses`, while the tenant's policy allows it. `***` stands for a value that is not kept. " +
      "Null: nothing was kept, or the key may " +
      "not read events, or is of one identity.",
  }),
  response: z.object({
    status: z.int(),
    headers,
    body: z.string().meta({ description: "The first 2 KB, as text." }),
    stored_with: sharedResponse,
    same: sameAnswer.nullable().meta({
      description: "How many attempts got this response since the endpoint's last success. " +
        "Null: a test, a success, or a failure past the response budget.",
    }),
  }).nullable().meta({
    description: "The endpoint's response. Null: `response_missing` says why.",
  }),
  response_missing: z.object({
    reason: z.enum(Object.keys(MISSING_REASONS) as MissingReason[]),
    message: z.string().meta({ description: "The reason, for people." }),
    stored: z.object({ id: idOf("delivery"), attempt: z.int() }).nullable().meta({
      description:
        "The latest failed attempt of the same delivery whose response is stored. Null: none is known.",
    }),
  }).optional().meta({ description: "Present when `response` is null." }),
  token_request: z.object({
    url: z.string(),
    status: z.int().nullable(),
    headers,
    body: z.string(),
    stored_with: sharedResponse,
  })
    .optional()
    .meta({
      description:
        "Present when the attempt failed for lack of an OAuth2 token: the token URL and its response. " +
        "`request.address` and `timing` are then of that request.",
    }),
  sent_as: z.object({ ...requestFormat, payload_version: z.string().optional() }).meta({
    description:
      "The endpoint's `body` and `svix_headers` when this attempt was made, and its payload version when the event occurred.",
  }),
  missing_form: missingFormShown,
  transformed: transformedShown,
  timing: timing.nullable().meta({
    description: "The duration of each step in milliseconds. Null: there was none, or it did not end.",
  }),
});

export async function showWithExchange(
  services: Uses<"kv" | "exchanges">,
  endpoint: EndpointRow,
  row: AttemptRow,
  key: KeyRow,
): Promise<Omit<z.infer<typeof exchangeShown>, "transformed" | "sent_as">> {
  const [attempt, exchange] = await Promise.all([
    showOne(services, endpoint, row, key),
    readsAnswers(key) ? services.exchanges.of(endpoint.id, row) : null,
  ]);
  const shown = exchange?.answer && exchange.token_url === undefined ? attempt : {
    ...attempt,
    response_missing: await services.exchanges.whyMissing(
      endpoint.id,
      row,
      readsAnswers(key) ? exchange : "hidden",
    ),
  };
  if (exchange === null) {
    return { ...shown, request: null, response: null, timing: row.exchange?.timing ?? null };
  }
  const { url, address, failed_addresses, request: { headers }, answer, same, timing, token_url } = exchange;
  const header_spellings = spellingsOfAttempt(endpoint, row, exchange);
  const request = {
    url,
    address,
    ...failed_addresses && { failed_addresses },
    headers,
    ...header_spellings.length > 0 && { header_spellings },
  };
  const shared = exchange.shared && { stored_with: { delivery_id: exchange.shared.attempt } };
  if (token_url !== undefined) {
    const token_request = { url: token_url, status: null, headers: {}, body: "", ...answer, ...shared };
    return { ...shown, request, response: null, token_request, timing };
  }
  return {
    ...shown,
    request,
    response: answer && { ...answer, ...shared, same: same && { count: same.count, since: iso(same.since) } },
    timing,
  };
}

export async function showOne(
  { kv }: Uses<"kv">,
  endpoint: EndpointRow,
  row: AttemptRow,
  key: KeyRow,
): Promise<DeliveryShown> {
  const [given, owners, urlOf] = await Promise.all([
    givenOfAttempts(kv, [row]),
    ownersOfAttempts(kv, [row], key),
    readCalledUrls(kv, endpoint, [row]),
  ]);
  return showDelivery(endpoint, row, given, owners, urlOf);
}
