/** Attempts as Svix's API shows them. */
import * as z from "zod";
import { withWholeUrl } from "../../../actors/accounts/endpoints/chat/sealed_url.ts";
import { readsAnswers } from "../../../actors/accounts/model/reach.ts";
import {
  fallbackUrls,
  readCalledUrls,
  wasReplacedSince,
} from "../../../actors/delivery/attempts/called_urls.ts";
import { inBatches, type ListedAttempt } from "../../../actors/delivery/history/list_attempts.ts";
import { outcomeOf } from "../../../actors/delivery/history/progress.ts";
import type { Exchange } from "../../../actors/delivery/model/exchange.ts";
import { explain } from "../../../lib/destinations/diagnosis.ts";
import { maskedUrl } from "../../../lib/destinations/chat/masking.ts";
import type { EventKey } from "../../../lib/ids.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { svixIdOf } from "../../../lib/svix/ids.ts";
import { instantShown, iso } from "../../server/schemas.ts";
import type { Uses } from "../../server/table.ts";
import { endpointIdOf } from "../endpoints/find.ts";
import { showUrl } from "../endpoints/show.ts";
import { messageShown, type ShownMessage } from "../messages/show.ts";
import { showMessages } from "./messages.ts";
import { showStatus, statusOut, type StatusQuery } from "./statuses.ts";

const SCHEDULED = 0, MANUAL = 1;

export const attemptOut = z.object({
  id: z.string(),
  msgId: z.string(),
  endpointId: z.string(),
  url: z.string(),
  response: z.string(),
  responseStatusCode: z.int(),
  responseDurationMs: z.int(),
  ...statusOut,
  triggerType: z.literal([SCHEDULED, MANUAL]),
  timestamp: instantShown,
  msg: messageShown.optional(),
});
export type AttemptOut = Omit<z.infer<typeof attemptOut>, "msg"> & { msg?: ShownMessage | undefined };

export interface AttemptView extends StatusQuery {
  with_content?: boolean;
  with_msg?: boolean;
}

export async function showAttempts(
  { services, key }: { services: Uses<"kv" | "exchanges" | "sealer">; key: KeyRow },
  attempts: readonly ListedAttempt[],
  view: AttemptView,
): Promise<AttemptOut[]> {
  const messages = view.with_msg ? await messagesOf(services.kv, attempts) : null;
  const withContent = (view.with_content ?? true) && readsAnswers(key);
  // An event's attempts that got the same response share an exchange.
  const exchanges = new Map<string, Promise<Exchange | null>>();
  const calledUrls = new Map<string, (attempt: AttemptRow) => Promise<string>>();
  for (const [id, some] of Map.groupBy(attempts, ({ endpoint }) => endpoint.id)) {
    const { endpoint } = some[0]!, fallback = fallbackUrls(services.kv, endpoint);
    const called = await readCalledUrls(services.kv, endpoint, some.map(({ row }) => row));
    // SDKs require a URL.
    calledUrls.set(id, async (row) => called(row) ?? await fallback(row.created_at));
  }
  return await inBatches(attempts, async ({ endpoint, row }): Promise<AttemptOut> => {
    const name = `${endpoint.id} ${row.event} ${row.exchange?.id ?? row.id}`;
    if (!exchanges.has(name)) exchanges.set(name, services.exchanges.of(endpoint.id, row));
    const exchange = await exchanges.get(name)!;
    return {
      id: svixIdOf("atmpt", row.id),
      msgId: svixIdOf("msg", row.event_id),
      endpointId: endpointIdOf(endpoint),
      url: await urlOf(
        services.kv,
        await withWholeUrl(services, endpoint),
        row,
        exchange?.url ?? await calledUrls.get(endpoint.id)!(row),
        key,
      ),
      response: withContent ? await responseOf(services, { endpoint, row }, exchange) : "",
      responseStatusCode: row.http_status ?? 0,
      responseDurationMs: row.duration_ms,
      ...showStatus(outcomeOf(row), view),
      triggerType: isManual(row) ? MANUAL : SCHEDULED,
      timestamp: iso(row.created_at),
      msg: messages?.get(row.event),
    };
  });
}

async function messagesOf(kv: Kv, attempts: readonly ListedAttempt[]): Promise<Map<EventKey, ShownMessage>> {
  const rows = await readRows(kv, [...new Set(attempts.map(({ row }) => row.event))]);
  const events = Array.from(rows, ([key, row]) => ({ key, row }));
  return new Map((await showMessages({ kv }, events, false)).map((message, i) => [events[i]!.key, message]));
}

/** A chat's URL is whole only while it is the same. */
async function urlOf(
  kv: Kv,
  endpoint: EndpointRow,
  attempt: AttemptRow,
  called: string,
  key: KeyRow,
): Promise<string> {
  const isCurrent = called === endpoint.url ||
    called === maskedUrl(endpoint) && !await wasReplacedSince(kv, endpoint, attempt);
  return showUrl(isCurrent ? endpoint : { ...endpoint, url: called }, key);
}

/** Without a response it says why there was none. The token URL's response is not the endpoint's. */
async function responseOf(
  { exchanges }: Uses<"exchanges">,
  { endpoint, row }: ListedAttempt,
  exchange: Exchange | null,
): Promise<string> {
  if (exchange?.erased) return "EXPUNGED";
  if (exchange?.answer && exchange.token_url === undefined) return exchange.answer.body;
  if (row.http_status === null) return explain(row) ?? "";
  if (row.status === "succeeded" && row.exchange === undefined) return "";
  const { reason, message, stored } = await exchanges.whyMissing(endpoint.id, row, exchange);
  if (reason === "erased") return "EXPUNGED";
  return stored === null ? message : `${message} See the attempt ${svixIdOf("atmpt", stored.id)}.`;
}

/** A test, or the attempt that begins a replay. The retries of a replay are scheduled. */
const isManual = ({ event_type, attempt, first_attempt }: AttemptRow): boolean =>
  event_type === "webhook.test" || attempt > 1 && attempt === first_attempt;
