/** An attempt's response and request, and why it failed. A response is untrusted, and is shown only as text. */
import type { Exchange } from "../../../../actors/delivery/model/exchange.ts";
import { attributesOf } from "../../../../lib/destinations/attributes.ts";
import { causeText } from "../../../../lib/destinations/causes.ts";
import { afterSuccess, chatDiagnosis } from "../../../../lib/destinations/chat/diagnosis.ts";
import { diagnose } from "../../../../lib/destinations/diagnosis.ts";
import { kindOf, kindTitle } from "../../../../lib/destinations/kinds.ts";
import { EVENT_TYPE_HEADER } from "../../../../lib/events/bare_body.ts";
import { hasRequest, isGivenUpUnsent } from "../../../../lib/failures/attempt_errors.ts";
import { spelledHeaders } from "../../../../lib/http/request_head.ts";
import { pretty } from "../../../../lib/json/json.ts";
import type { AttemptRow } from "../../../../lib/store/rows/attempts.ts";
import { escapeBidi, plural, span } from "../../format.ts";
import { isTooLargeToShow, payloadCode } from "../../parts/payload.tsx";
import { HttpStatus } from "../../parts/attempt_status.tsx";
import type { Html } from "../../table.ts";
import { Code, Copy, Facts, Fold, Note } from "../../ui/kit.ts";
import { baseOf } from "../endpoint/frame.tsx";
import { asCurl } from "./curl.ts";
import { evidenceOf } from "./evidence.ts";
import type { DeliveryProps } from "./pane.tsx";
import { readSent, type SentRequest } from "./sent.ts";

export interface AttemptProps extends DeliveryProps {
  attempt: AttemptRow;
}

type SentProps = AttemptProps & { sent: SentRequest };

/** The service itself has stopped these attempts. */
const BLOCKED: readonly AttemptRow["error"][] = ["ssrf_blocked", "invalid_url", "secret_unavailable"];
const STEPS = { lookup_ms: "DNS lookup", connect_ms: "Connect", tls_ms: "TLS", first_byte_ms: "First byte" };

export async function AttemptDetails(p: AttemptProps): Promise<Html> {
  if (!hasRequest(p.attempt)) return <NotSent {...p} />;
  const sent = await readSent(p);
  return (
    <>
      <ResponseBlock {...p} sent={sent} id="response" />
      <RequestBlock {...p} sent={sent} />
    </>
  );
}

export function NotSent(p: AttemptProps): Html {
  const found = diagnose(p.attempt), { error } = p.attempt;
  return (
    <Note tone="idle" title={found?.what ?? "Skipped by the transformation, which returned cancel: true."}>
      {error === "event_unavailable" || isGivenUpUnsent(error) ? found!.help : unsentAdvice(p)}
    </Note>
  );
}

/** For the endpoint and the delivery as they are now. */
export function unsentAdvice({ endpoint: { row }, delivery: { status } }: DeliveryProps): string {
  if (status === "succeeded") return "A later attempt delivered this event.";
  if (row.deleted_at !== null || status === "retrying") return "";
  if (status === "skipped") return "To send it after all, change the code first.";
  return row.enabled ? "It can be resent." : "Enable the endpoint to resend it.";
}

export function ResponseBlock(p: SentProps & { id: string }): Html {
  const { endpoint: { row }, attempt, sent: { exchange, missing } } = p, response = exchange?.answer;
  const original = exchange?.shared?.attempt;
  return (
    <Code
      id={p.id}
      label="Response"
      wrap
      note={<HttpStatus attempt={attempt} />}
      json={/^\s*[{[]/.test(response?.body ?? "")}
      text={response ? escapeBidi(pretty(response.body)) || "No body" : missing!.message}
      action={response?.body ? undefined : ""}
    >
      {exchange?.token_url && (
        <small>Token request to {exchange.token_url}: {response?.status ?? "no response"}</small>
      )}
      {missing?.stored && (
        <small>
          <a class="link" href={`${baseOf(row)}/deliveries/${missing.stored.id}`}>
            See the response to attempt {missing.stored.attempt}
          </a>
        </small>
      )}
      <Explanation {...p} />
      {response && (
        <HeaderList headers={response.headers}>
          {exchange.shared && (
            <small>
              Of a repeated response only the request IDs are kept.{" "}
              {original && (
                <a href={`${baseOf(row)}/deliveries/${original}`}>See all headers in another attempt</a>
              )}
            </small>
          )}
        </HeaderList>
      )}
    </Code>
  );
}

/** It is open where the receiver has not explained the failure itself. */
function Explanation({ c, endpoint: { row, health }, attempt, sent: { exchange } }: SentProps): Html {
  const found = chatDiagnosis(row, attempt) ?? diagnose(attempt, row),
    isTest = attempt.event_type === "webhook.test";
  if (found === null) return afterSuccess(row) ? <small>{afterSuccess(row)}</small> : null;
  const known = {
    at: attempt.created_at,
    same: exchange?.same ?? null,
    lastGood: health?.last_success_at ?? null,
  };
  return (
    <Fold summary="Likely cause" open={isTest || !exchange?.answer?.body}>
      <small>
        <b>{found.what}</b> {found.help} {!isTest && evidenceOf({ ...attempt, ...known }, c.now)}
      </small>
    </Fold>
  );
}

function RequestBlock({ endpoint: { row }, delivery, attempt, sent }: SentProps): Html {
  const { url, headers, body, version, exchange } = sent, kind = kindOf(row);
  const spelled = spelledHeaders(sent), rules = kind.configuration?.attributes;
  const curl = body === null || isTooLargeToShow(body) || url === null || row.destination
    ? null
    : asCurl({ url, headers: spelled, body, isBase64: sent.isBase64 });
  const target = row.destination ? kindTitle(row) : `POST ${url?.replace(/^\w+:\/\/[^/]*/, "") ?? ""}`;
  const key = kind.objectKey?.(
    row.destination,
    { id: delivery.id, at: delivery.row.at },
    headers["content-type"]!,
  );
  const attributes = rules && attributesOf(sent, headers[EVENT_TYPE_HEADER] ?? attempt.event_type, rules);
  return (
    <Code
      id="request"
      label="Request"
      note={<code class="muted clip">{BLOCKED.includes(attempt.error) ? "Not sent" : target}</code>}
      action={curl && <Copy of="curl">Copy as curl</Copy>}
      {...body === null ? { text: "The payload is erased, or you may not read it." } : payloadCode(body)}
    >
      {key && (
        <small>
          Object key{url !== row.url && ", with the current prefix"}: <code id="object-key">{key}</code>
        </small>
      )}
      {url !== null && url !== row.url && (
        <small>
          Sent to <code>{url}</code>. The URL has changed since.
        </small>
      )}
      {sent.isBase64 && <small>The body is binary, and is shown as base64.</small>}
      {sent.payloadVersion && (
        <small>
          Payload version {sent.payloadVersion}
        </small>
      )}
      {version !== undefined && <small>Created by version {version} of the transformation.</small>}
      {body !== null && rules?.max !== 0 && (attributes
        ? <HeaderList noun="attribute" headers={Object.fromEntries(attributes)} />
        : <HeaderList headers={spelled} />)}
      {exchange && <Connection exchange={exchange} />}
      {curl && (
        <Fold summary="curl command">
          <pre class="break" id="curl">{curl}</pre>
          <small>
            <code>***</code> stands for secrets and signatures, so a receiver that checks them rejects it.
          </small>
        </Fold>
      )}
    </Code>
  );
}

function HeaderList(p: { headers: Record<string, string>; noun?: string; children?: Html }): Html {
  const lines = Object.entries(p.headers).map(([name, value]) => (
    <>
      <span class="key">{name}:</span>
      {` ${escapeBidi(value)}\n`}
    </>
  ));
  if (lines.length === 0 && !p.children) return null;
  return (
    <Fold summary={lines.length === 0 ? "Headers" : plural(lines.length, p.noun ?? "header")}>
      <pre class="break">{lines}</pre>
      {p.children}
    </Fold>
  );
}

/** Where the request went, and how long each step took. */
function Connection({ exchange: { address, failed_addresses, timing } }: { exchange: Exchange }): Html {
  const steps = Object.entries(STEPS).map(([step, name]) => {
    const ms = timing[step as keyof typeof STEPS];
    return [name, ms === null ? null : span(ms)];
  });
  const others = failed_addresses?.map((one) =>
    `${one.address} (${causeText(one.cause)?.label ?? one.error})`
  );
  return (
    <Fold summary="Connection">
      <Facts
        of={{
          "IP address": address ?? "None",
          ...Object.fromEntries(steps),
          "Also tried": others?.join(", "),
        }}
      />
    </Fold>
  );
}
