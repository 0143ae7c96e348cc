/** Runs code on an endpoint's last real events. Nothing is sent or stored. Keeps S1: they are events that a replay would send it. */
import { buildEnvelope } from "../../../lib/events/envelope.ts";
import { notFound } from "../../../lib/errors.ts";
import type { EndpointId, EventId, EventKey, Ids } from "../../../lib/ids.ts";
import { takesChannels, takesEvent } from "../../../lib/events/match.ts";
import type { Sandbox } from "../../../lib/runtime/ports.ts";
import { keysOfScope } from "../../../lib/store/events/event_index.ts";
import { loadEvent, readRows } from "../../../lib/store/events/event_store.ts";
import { scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { cleanText } from "../../../lib/text/text.ts";
import type { Directory } from "../endpoints/directory.ts";
import type { Target } from "../model/target.ts";
import { sendable, type SendableDeps } from "../resend/select/sendable.ts";
import { HELLO } from "./test_delivery.ts";
import type { Made } from "../transform/made.ts";
import { runCodeNow } from "../transform/output.ts";
import { ownCodeRefused } from "../transform/own_code.ts";
import { eventsWaiting } from "../transform/waiting_for_code.ts";
import { inVersion, rankAt } from "../../../lib/events/payload_versions.ts";

export interface Tried {
  /** Null: the endpoint has no event yet, and this is the one of a test. */
  id: EventId | null;
  type: string;
  /** The endpoint's present code has failed on it. */
  waiting: boolean;
  made: Made;
  /** What the code wrote to `console`. */
  logs: string[];
  /** What the run ignored. */
  warnings: string[];
}

const MAX_TRIED = 5, MAX_WAITING = 2;
/** Of the scope's last events so many are looked at, and so many of them are read with their payload. */
const MAX_SCANNED = 1_000, MAX_READ = 100;
const PAGE = 20;

/** Events that wait for the code come first, then the newest. @throws ApiError 400, 404, 503 */
export async function tryOut(
  id: EndpointId,
  code: string,
  d: SendableDeps & { directory: Directory; sandbox: Sandbox; ids: Ids },
): Promise<Tried[]> {
  await d.directory.refresh();
  const target = await d.directory.endpoint(id);
  if (target === null || target.row.deleted_at !== null) throw notFound("webhook");
  const endpoint = target.row, tried: Tried[] = [];
  async function run(
    envelope: Uint8Array,
    rawType?: string,
  ): Promise<Pick<Tried, "made" | "logs" | "warnings">> {
    let logs: string[] = [];
    const warnings: string[] = [];
    const made = await runCodeNow(d.sandbox, {
      endpoint,
      code,
      envelope,
      rawType,
      onLogs: (lines) => logs = lines,
      onWarnings: (found) => warnings.push(...found.map(cleanText)),
    });
    if ("refused" in made) throw ownCodeRefused(d.sandbox, "code");
    return { made, logs, warnings };
  }
  const oldest = await sendable(target, (await eventsWaiting(d.kv, endpoint)).slice(0, MAX_WAITING), d);
  const wanted = new Set([...oldest, ...await newest(target, d)]);
  for (const key of [...wanted].slice(0, MAX_TRIED)) {
    const event = await loadEvent(d.kv, key), waiting = (await eventsWaiting(d.kv, endpoint, key))[0] === key;
    if (event?.body) {
      // An event that waits keeps its version. The others stand for future events.
      const { body } = inVersion(event, rankAt(endpoint, waiting ? event.at : Infinity));
      tried.push({ id: event.id, type: event.type, waiting, ...await run(body!, event.raw_type) });
    }
  }
  if (tried.length > 0) return tried;
  const head = { id: d.ids.next("event"), occurredAt: d.now(), tenant: endpoint.tenant_id };
  const ran = await run(buildEnvelope({ ...head, identity: null, sequence: null, ...HELLO }));
  return [{ id: null, type: HELLO.type, waiting: false, ...ran }];
}

async function newest(target: Target, d: SendableDeps): Promise<EventKey[]> {
  const found: EventKey[] = [];
  let page: EventKey[] = [], scanned = 0, read = 0;
  const look = async () => {
    const rows = await readRows(d.kv, page);
    const ofType = page.filter((key) =>
      takesEvent(target.row.events, rows.get(key) ?? { type: "" }) &&
      takesChannels(target.row.channels, rows.get(key)?.channels)
    );
    found.push(...(await sendable(target, ofType, d)).reverse());
    read += ofType.length;
    page = [];
  };
  for await (const key of keysOfScope(d.kv, scopeOfEndpoint(target.row), { reverse: true })) {
    if (page.push(key) === PAGE) await look();
    if (found.length >= MAX_TRIED || ++scanned === MAX_SCANNED || read >= MAX_READ) break;
  }
  await look();
  return found;
}
