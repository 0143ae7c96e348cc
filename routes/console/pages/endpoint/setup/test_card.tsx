/** The setup page's test. Its payload starts as the type's example, and is sent as typed. */
import type { ApiError } from "../../../../../lib/errors.ts";
import { bareBody } from "../../../../../lib/events/bare_body.ts";
import { type JsonText, malformed, stringify } from "../../../../../lib/json/json.ts";
import { readLargeJson } from "../../../../../lib/json/large.ts";
import { MAX_ENVELOPE_BYTES } from "../../../../../lib/limits.ts";
import { exampleOf } from "../../../../api/deliveries.ts";
import { fieldErrorsOf } from "../../../field_errors.ts";
import { type Refusal, RefusalNote } from "../../../forms/refusal.tsx";
import type { ConsoleContext, Html } from "../../../table.ts";
import { Card, Form, withQuery } from "../../../ui/kit.ts";
import { envelopeOf } from "../../delivery/sent.ts";
import { budgetOf, isJsonEdited, jsonField } from "../../event_type/json_field.tsx";
import { resultOfQuery, ResultSlot, testTypes, TypeSelect } from "../send_test.tsx";
import type { SettingsForm } from "../settings/frame.tsx";
import { UNSIGNED_TEST } from "../../../../../lib/sources/handler_advice.ts";

/** The part of the page that a test, or the choice of a type or framework, updates. */
export const STEPS_ID = "setup-steps";
const FIELD = "payload", LABELS = { [FIELD]: "Payload" };

/**
 * Undefined: the type's example is sent.
 * @throws ApiError 400, with the line and column in the field
 */
export async function typedPayload(c: ConsoleContext): Promise<JsonText | undefined> {
  // A browser sends each line break as CR LF.
  const text = c.form.get(FIELD)?.replaceAll("\r\n", "\n");
  const isOfOtherType = c.query.has("type") && c.query.get("type") !== c.form.get("type");
  if (text === undefined || isOfOtherType && !await isJsonEdited(c, FIELD)) return undefined;
  if (text.trim() === "") throw malformed("is empty. Enter JSON, such as {}");
  if (text.length > MAX_ENVELOPE_BYTES) {
    throw malformed(`is over an event's limit of ${MAX_ENVELOPE_BYTES} bytes`);
  }
  return await readLargeJson(text, budgetOf(c).run);
}

export function testRefusal(error: ApiError): Refusal {
  const problem = fieldErrorsOf(error).find(({ path }) => path === "body" || path === "data");
  return problem
    ? { title: "The test was not sent.", errors: new Map([[FIELD, problem.message]]) }
    : { title: `${error.message} ${error.fix}`, errors: new Map() };
}

export async function TestCard({ f }: { f: SettingsForm }): Promise<Html> {
  const { c, refusal } = f, types = await testTypes(f), result = !refusal && await resultOfQuery(f);
  return (
    <Card title="Test the endpoint">
      <Form c={c} action={withQuery(c.url, { type: types.chosen, event: null })} into={STEPS_ID}>
        {f.row.source && <p>{UNSIGNED_TEST}</p>}
        <TypeSelect {...types} />
        {/* With another id, an update replaces the typed text. */}
        <div id={`payload-of-${types.chosen}`}>
          {f.isReadOnly
            ? <small>The test carries the type's example. Your access does not allow another payload.</small>
            : await payloadField(f, types.chosen, types.version.rank, result ? c.query.get("event") : null)}
        </div>
        <div class="row">
          <button type="submit" class="button primary" data-busy="Sending…" data-follow>Send test</button>
          <button type="submit" class="button" name="example" value="1" data-auto="type" data-follow>
            Load example
          </button>
        </div>
        <ResultSlot c={c}>{refusal ? <RefusalNote refusal={refusal} labels={LABELS} /> : result}</ResultSlot>
      </Form>
    </Card>
  );
}

/** @param event a test whose payload is shown instead of the example, so that a reload keeps what was sent */
async function payloadField(
  { c, place, refusal }: SettingsForm,
  type: string,
  rank: number,
  event: string | null,
): Promise<Html> {
  const envelope = event && await envelopeOf(c, event);
  const form = envelope
    ? new URLSearchParams({
      [FIELD]: new TextDecoder().decode(bareBody(new TextEncoder().encode(envelope), undefined)),
    })
    : c.form;
  const { data } = await exampleOf(c.services, place.scope, type, c.visitor.key, rank);
  const hint =
    "The event's data, as JSON. It is sent as typed. Choosing another type replaces it with that type's example.";
  return await jsonField(c, { form, refusal, id: FIELD, label: LABELS[FIELD], hint }, stringify(data));
}
