/** What an endpoint last responded to an event. A response is untrusted, and is shown only as text. */
import { readsAnswers } from "../../../../actors/accounts/model/reach.ts";
import { readAttempts } from "../../../../actors/delivery/attempts/attempt_store.ts";
import { shortened } from "../../../../actors/event_types/custom_types.ts";
import { chatDiagnosis } from "../../../../lib/destinations/chat/diagnosis.ts";
import { diagnose } from "../../../../lib/destinations/diagnosis.ts";
import type { AttemptId } from "../../../../lib/ids.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { escapeBidi } from "../../format.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import type { TracedDelivery } from "./states.ts";
import { attemptsMade } from "./trace_picture.tsx";

/** Enough for an error message. An error page would push the other endpoints out of sight. */
export const SHOWN_RESPONSE_CHARS = 400;

/** A response's body. A failure without one has its diagnosis, and the reason if a body is withheld. */
export type LastResponse = { label: string; body: string } | { explanation: string };

/**
 * Null: no request was made, or a success has no stored body.
 * @param isErased a response may repeat the payload, so it counts as erased with it
 */
export async function readLastResponse(
  { services: { kv, exchanges }, visitor }: ConsoleContext,
  row: EndpointRow,
  { attempts }: TracedDelivery,
  isErased: boolean,
): Promise<LastResponse | null> {
  const last = attemptsMade(attempts).at(-1), mayRead = readsAnswers(visitor.key);
  const [attempt] = last ? await readAttempts(kv, row.id, [last.id as AttemptId]) : [];
  if (!attempt) return null;
  const exchange = mayRead && !isErased ? await exchanges.of(row.id, attempt) : null;
  const body = exchange?.answer?.body.trim();
  if (body) return { label: exchange!.token_url ? "Last response of the token URL" : "Last response", body };
  const diagnosis = chatDiagnosis(row, attempt) ?? diagnose(attempt, row);
  if (diagnosis === null) return null;
  if (attempt.http_status === null || exchange?.answer) return { explanation: diagnosis.what };
  const { message } = await exchanges.whyMissing(row.id, attempt, mayRead ? exchange : "hidden");
  return { explanation: `${diagnosis.what} ${message}` };
}

/** @param p.href the attempt's own page, which has the whole response */
export function ResponseText({ response, href }: { response: LastResponse; href: string }): Html {
  if ("explanation" in response) return <p class="last-response">{response.explanation}</p>;
  const { label, body } = response;
  return (
    <div class="last-response">
      <small>{label}</small>
      <samp>{escapeBidi(shortened(body, SHOWN_RESPONSE_CHARS))}</samp>
      {body.length > SHOWN_RESPONSE_CHARS && <a class="link" href={href}>See the rest of the response</a>}
    </div>
  );
}
