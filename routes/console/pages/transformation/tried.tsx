/** A try-out: each of the last events beside what the code makes of it. The first that fails is open, or else the first. */
import type { TriedShown } from "../../../api/transformations.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Card, Code, Pill } from "../../ui/kit.ts";
import { envelopeOf } from "../delivery/sent.ts";

/** Ten texts are on the page, and each may be a stranger's worst (L1). */
const MAX_SHOWN_CHARS = 6_000;
const cut = (text: string): string =>
  text.length > MAX_SHOWN_CHARS ? `${text.slice(0, MAX_SHOWN_CHARS)} …` : text;

/** @throws ApiError as the API answers */
export async function tried(c: ConsoleContext, code: string): Promise<Html> {
  const { results } = await c.api.call<{ results: TriedShown[] }>(
    "POST /v1/webhooks/{webhook_id}/transformation/try",
    {
      params: { webhook_id: c.params.webhook_id! },
      body: { code },
    },
  );
  const events = await Promise.all(results.map(({ event_id }) => event_id && envelopeOf(c, event_id)));
  const open = Math.max(0, results.findIndex(({ error }) => error !== null));
  return (
    <Card
      id="tried"
      title="Try-out"
      hint="Nothing was sent or saved. Events that have an output keep it"
      flush
    >
      {results.map(({ event_id, event_type, waiting, output, skipped, error, logs, warnings }, i) => (
        <details class="tried" open={i === open}>
          <summary>
            <Pill tone={output ? "ok" : skipped ? "idle" : "bad"}>
              {output ? "Works" : skipped ? "Skipped" : "Fails"}
            </Pill>{" "}
            {event_type} <small>{event_id}{waiting ? " · waits for the code" : ""}</small>
          </summary>
          <div class="exchange">
            <div>
              <h3>Event</h3>
              {events[i]
                ? <Code id={`Event-${i}`} label="Event" json text={cut(events[i])} />
                : <p class="muted">No recent event is for this endpoint. So this is the one of a test.</p>}
            </div>
            <div>
              <h3>{error === null ? "The code's output" : "Error"}</h3>
              {output
                ? <Code id={`Output-${i}`} label="Output" json text={cut(output.body)} />
                : skipped
                ? <p class="muted">Skipped by the code: nothing would be sent.</p>
                : <p class="message mono error">{error}</p>}
              {warnings.length === 0 ? null : <h3 class="logs">Warnings</h3>}
              {warnings.map((warning) => <p class="wrap">{warning}</p>)}
              {logs.length === 0 ? null : (
                <>
                  <h3 class="logs">Console</h3>
                  <pre
                    class="message"
                    tabindex={0}
                    role="region"
                    aria-label={`Console ${i + 1}`}
                  >{cut(logs.join("\n"))}</pre>
                </>
              )}
            </div>
          </div>
        </details>
      ))}
    </Card>
  );
}
