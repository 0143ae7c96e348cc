/** What an attempt sent and what came back, beside each other. The answer is a stranger's text, and is shown as nothing else. */
import { pretty } from "../../../../lib/json/json.ts";
import { causeText } from "../../../../lib/destinations/causes.ts";
import type { AttemptRow, Timing } from "../../../../lib/store/rows/attempts.ts";
import type { Exchange } from "../../../../actors/delivery/model/exchange.ts";
import { count, span } from "../../format.ts";
import { JsonText } from "../../ui/json_text.tsx";
import { outcomeText } from "../../status.tsx";
import type { Html } from "../../table.ts";

/** The service itself has stopped these attempts. */
const BLOCKED: ReadonlySet<AttemptRow["error"]> = new Set(
  ["ssrf_blocked", "invalid_url", "secret_unavailable"] as const,
);

/** @param url what was dialled; null: not known any more @param present the endpoint's address now */
export function Request(
  { error = null, url, present, headers, body, version, service }: {
    error?: AttemptRow["error"];
    url: string | null;
    present: string;
    headers: Record<string, string>;
    body: string | null;
    /** Of the transformation that made the body. */
    version?: number | undefined;
    /** The title of its `destination`. It got a message, whose attributes are the headers. */
    service?: string | undefined;
  },
) {
  return (
    <div>
      <h3>
        Request
        <span>
          {BLOCKED.has(error) ? "Not sent" : service ?? "POST"}
          {body === null ? "" : ` · ${count(new TextEncoder().encode(body).length)} B`}
        </span>
      </h3>
      {url === null ? null : <p class="dialled">{url}</p>}
      {url === null || url === present
        ? null
        : <p class="hint">This was the endpoint's URL then. It has changed since.</p>}
      {version === undefined ? null : <p class="hint">Created by version {version} of the transformation.</p>}
      {body === null
        ? <p class="muted">The event's payload is erased, or your key does not read events.</p>
        : <Message label="Request" headers={headers} body={body} />}
    </div>
  );
}

export function Answer(
  { base, attempt, exchange, readable }: {
    /** The path of the endpoint's page. */
    base: string;
    attempt: AttemptRow;
    exchange: Exchange | null;
    readable: boolean;
  },
) {
  const answer = exchange?.answer ?? null, failed = attempt.status !== "succeeded";
  return (
    <div>
      <h3>
        Response
        <span class={failed ? "bad" : "ok"}>{outcomeText(attempt)} · {span(attempt.duration_ms)}</span>
      </h3>
      {exchange?.token_url === undefined ? null : (
        <p class="dialled">
          Token request to {exchange.token_url}: {answer?.status ?? "no response"}
        </p>
      )}
      {answer !== null
        ? <Message label="Response" headers={answer.headers} body={answer.body} />
        : <p class="muted">{withoutAnswer(attempt, exchange, readable)}</p>}
      {exchange?.shared === undefined ? null : (
        <p class="hint">
          Another attempt got the same status and body. Of this attempt's headers, only request ids are
          stored.{" "}
          {exchange.shared.attempt === null
            ? null
            : (
              <a href={`${base}/deliveries/${exchange.shared.attempt}`}>
                {attempt.exchange?.id?.startsWith(`${attempt.event}.`)
                  ? "See all headers in another attempt of this event"
                  : "See all headers in an attempt of another event"}
              </a>
            )}
        </p>
      )}
      {exchange === null ? null : <Way exchange={exchange} />}
    </div>
  );
}

function withoutAnswer(attempt: AttemptRow, exchange: Exchange | null, readable: boolean): string {
  if (exchange?.erased && attempt.http_status !== null) return "The response was erased.";
  if (attempt.http_status === null) {
    return exchange === null ? "No response arrived." : "No response arrived before the attempt ended.";
  }
  if (attempt.status === "succeeded") return "Only the status of a successful response is stored.";
  return readable
    ? "The response is not stored."
    : "Your key does not read every event, and a response may echo one.";
}

export function Message(
  { label, headers, body }: { label: string; headers: Record<string, string>; body: string },
) {
  const gap = Object.keys(headers).length === 0 ? "" : "\n";
  return (
    <pre class="message" tabindex={0} role="region" aria-label={label}>
      {Object.entries(headers).map(([name, value]) => <><span class="muted">{name}:</span>{` ${value}\n`}</>)}
      {body === "" ? <span class="muted">{NO_BODY}</span> : <JsonText text={gap + pretty(body)} />}
    </pre>
  );
}
const NO_BODY = "\nNo body";

const STEPS: [name: keyof Timing, text: string][] = [
  ["lookup_ms", "DNS lookup"],
  ["connect_ms", "connect"],
  ["tls_ms", "TLS"],
  ["first_byte_ms", "first byte"],
];

/** Where the request went and how long each step took. */
function Way({ exchange: { address, failed_addresses = [], timing } }: { exchange: Exchange }): Html {
  const steps = STEPS.flatMap(([name, text]) => timing[name] === null ? [] : [{ text, ms: timing[name] }]);
  const total = steps.reduce((sum, { ms }) => sum + ms, 0);
  let from = 0;
  return (
    <div class="way">
      {total === 0 ? null : (
        <svg viewBox="0 0 100 4" preserveAspectRatio="none" aria-hidden="true">
          {steps.map(({ ms }, i) => {
            const x = 100 * from / total;
            from += ms;
            return <rect class={`step${i}`} x={x} y="0" width={100 * ms / total} height="4" />;
          })}
        </svg>
      )}
      <p>
        {address === null ? "No IP address was tried" : `IP address ${address}`}
        {steps.map(({ text, ms }) => ` · ${text} ${span(ms)}`)}
      </p>
      {failed_addresses.map(({ address, error, cause }) => (
        <p>Also tried {address} ({causeText(cause)?.label ?? error})</p>
      ))}
    </div>
  );
}
