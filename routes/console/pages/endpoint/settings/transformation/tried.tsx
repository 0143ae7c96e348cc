/** A test of the code: each of the latest events beside its output. The first that fails is open, or else the first. */
import { spelledHeaders } from "../../../../../../lib/http/request_head.ts";
import { pretty } from "../../../../../../lib/json/json.ts";
import type { TriedShown } from "../../../../../api/transformations.ts";
import type { ConsoleContext, Html } from "../../../../table.ts";
import { Card, Code, Fold, Note, Pill } from "../../../../ui/kit.ts";
import { envelopeOf } from "../../../delivery/sent.ts";
import { rankAt } from "../../../../../../lib/events/payload_versions.ts";
import type { EndpointRow } from "../../../../../../lib/store/rows/endpoints.ts";

/** Ten texts are on the page, and each is untrusted input (L1). */
const MAX_SHOWN_CHARS = 6_000;
const cut = (text: string): string =>
  text.length > MAX_SHOWN_CHARS ? `${text.slice(0, MAX_SHOWN_CHARS)} …` : text;

/** @throws ApiError as the API responds */
export async function tried(c: ConsoleContext, row: EndpointRow, code: string): Promise<Html> {
  const call = { params: { webhook_id: c.params.webhook_id! }, body: { code } };
  const { results } = await c.api.call<{ results: TriedShown[] }>(
    "POST /v1/webhooks/{webhook_id}/transformation/try",
    call,
  );
  const events = await Promise.all(
    results.map(({ event_id, waiting }) =>
      event_id && envelopeOf(c, event_id, (at) => rankAt(row, waiting ? at : Infinity))
    ),
  );
  const open = Math.max(0, results.findIndex(({ error }) => error !== null));
  return (
    <Card id="tried" title="Test results" hint="Nothing was sent or saved">
      {results.map((result, i) => <Result {...result} event={events[i]} n={i + 1} isOpen={i === open} />)}
    </Card>
  );
}

function Result(
  { output, skipped, n, ...p }: TriedShown & { event?: string | null; n: number; isOpen: boolean },
): Html {
  const spelled = spelledHeaders({ headers: output?.headers ?? {}, spellings: output?.header_spellings });
  const headers = Object.entries(spelled).map(([name, value]) => `${name}: ${value}\n`).join("");
  const summary = (
    <>
      <Pill tone={output ? "ok" : skipped ? "idle" : "bad"}>
        {output ? "Works" : skipped ? "Skipped" : "Fails"}
      </Pill>
      <code class="clip">{p.event_type}</code>
      <small class="push clip">{p.waiting ? "waits for the code" : p.event_id}</small>
    </>
  );
  return (
    <Fold class="card advanced" summary={summary} open={p.isOpen}>
      <div class="card-body columns top">
        {p.event
          ? <Code id={`event-${n}`} label="Event" text={pretty(cut(p.event))} json />
          : <p class="muted">This endpoint has no recent event, so the code ran on a test event.</p>}
        <div class="stack tight">
          {output && (
            <Code
              id={`output-${n}`}
              label="Output"
              text={headers + pretty(cut(output.body))}
              json
            />
          )}
          {skipped && <p class="muted">Skipped by the code: nothing would be sent.</p>}
          {p.error !== null && <p class="mono error">{p.error}</p>}
          {p.warnings.map((warning) => <Note tone="warn" title={warning} />)}
          {p.logs.length > 0 && <Code id={`log-${n}`} label="Console" text={cut(p.logs.join("\n"))} />}
        </div>
      </div>
    </Fold>
  );
}
