/** The form that adds an endpoint. It holds the fields of every offered kind, and shows those of the chosen one. */
import { appliesTo } from "../../../../../actors/accounts/endpoints/settings/applicable.ts";
import { holds } from "../../../../../actors/accounts/model/reach.ts";
import { CHAT_SERVICES, INTEGRATIONS } from "../../../../../lib/destinations/chat/services.ts";
import { DESTINATION_KINDS, type KindName } from "../../../../../lib/destinations/kinds.ts";
import { pretty, stringify } from "../../../../../lib/json/json.ts";
import { summarizeSchedule } from "../../../../../lib/retries/schedule_text.ts";
import { exampleOf } from "../../../../api/deliveries.ts";
import { RefusalNote } from "../../../forms/refusal.tsx";
import { offersKind } from "../../../offers.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../../table.ts";
import { Code, Fold, Form, Head, Note } from "../../../ui/kit.ts";
import { authPart } from "../form/auth.tsx";
import { filterPart } from "../form/filter.tsx";
import { headersPart } from "../form/headers.tsx";
import { When } from "../form/input.tsx";
import { type EndpointForm, isInUse, isOffered, labelsOf, type Part } from "../form/part.ts";
import { defaultTimeoutSeconds, plainPart } from "../form/plain.tsx";
import { secretPart } from "../form/signatures.tsx";
import { destinationPart, urlPart } from "../form/target.tsx";
import { chosenTypes, identitiesPart, typesPart } from "../form/types.tsx";
import { allCustomersPart } from "./all_customers.tsx";
import { KindTiles, OtherDestinations } from "./kinds.tsx";
import { listInScope } from "../../../session/chosen_scope.ts";

export const TITLE = "Add endpoint";

const BELOW_URL = [destinationPart, plainPart("description")];
const ADVANCED = [
  authPart,
  headersPart,
  ...(["channels", "max_per_second", "ordering", "require_verification"] as const).map(plainPart),
  filterPart,
  identitiesPart,
  secretPart,
];
export const PARTS: readonly Part[] = [allCustomersPart, urlPart, ...BELOW_URL, typesPart, ...ADVANCED];

/** A longer example is cut (L1). */
const MAX_EXAMPLE_CHARS = 2_000;

/** A kind that was withdrawn while the form was open stays in it, with what was typed. */
export const offeredKinds = (c: ConsoleContext): KindName[] =>
  (Object.keys(DESTINATION_KINDS) as KindName[]).filter((kind) =>
    offersKind(c, kind) || kind === c.form.get("kind")
  );

export async function addPage(f: EndpointForm): Promise<PageView> {
  const { c, place } = f, list = listInScope(c, place, "endpoints"), offered = offeredKinds(c);
  const fields = (parts: readonly Part[]): Html =>
    parts.filter((part) => isOffered(f, part)).map((part) => {
      const kinds = offered.filter((kind) => appliesTo(part.setting, kind));
      return kinds.length > 0 && <When kinds={kinds}>{part.render(f)}</When>;
    });
  const topics = ADVANCED.filter((part) => isOffered(f, part) && part !== identitiesPart)
    .map(({ setting, labels }) => labels[setting]);
  const summary = (
    <>
      <b>Advanced</b>
      <small class="push clip">{topics.join(" · ")}</small>
    </>
  );
  const body = (
    <>
      <Head title={TITLE} back={[list, "Endpoints"]} />
      <div class="form-page">
        <Form c={c} action={c.url.pathname + c.url.search} label={TITLE}>
          {/* Enter presses the first button of a form, which must not be "Test filter". */}
          <input type="submit" hidden />
          <RefusalNote refusal={f.refusal} labels={labelsOf(PARTS)} />
          {allCustomersPart.render(f)}
          {offered.includes("webhook")
            ? [fields([urlPart]), <OtherDestinations kinds={offered} chosen={f.kind} />]
            : [<KindTiles kinds={offered} chosen={f.kind} />, fields([urlPart])]}
          {INTEGRATIONS.filter((kind) => offered.includes(kind)).map((kind) => (
            <When kinds={[kind]}>
              <Note tone="info" title="Where to get the URL">
                {CHAT_SERVICES[kind].words.steps.map((step, i) => <p>{i + 1}. {step}</p>)}
                <p>
                  It looks like <code>{CHAT_SERVICES[kind].words.placeholder}</code>
                </p>
                <p>{CHAT_SERVICES[kind].words.limit}</p>
              </Note>
            </When>
          ))}
          <div class="columns fields">{fields(BELOW_URL)}</div>
          {typesPart.render(f)}
          <Fold class="card advanced" summary={summary} open={Boolean(f.tried) || isInUse(f, ADVANCED)}>
            <div class="card-body columns fields">{fields(ADVANCED)}</div>
          </Fold>
          <div class="row wrap">
            <button type="submit" class="button primary" data-busy="Adding…">{TITLE}</button>
            <a class="button" href={list}>Cancel</a>
            <When kinds={["webhook"]}>
              <small class="push">Next: copy the signing secret and send a test.</small>
            </When>
          </div>
        </Form>
        {holds(c.visitor.key, "events:read") && await example(f)}
      </div>
    </>
  );
  return page(TITLE, body, { place, nav: "endpoints" });
}

/** The example of the first chosen type, or else of the application's first. The script asks for others by `?events=`. */
async function example(f: EndpointForm): Promise<Html> {
  const { services, visitor } = f.c, { own, service, mail } = f.types!, [chosen] = chosenTypes(f);
  const type = [...own, ...service, ...mail]
    .flatMap((family) => family.types.filter(({ name }) => chosen === name || chosen === family.name))[0] ??
    own[0]?.types[0];
  const json = type
    ? stringify((await exampleOf(services, f.place.scope, type.name, visitor.key)).data)
    : "{}";
  const text = json.length > MAX_EXAMPLE_CHARS ? `${json.slice(0, MAX_EXAMPLE_CHARS)} …` : pretty(json);
  return (
    <aside class="optional" id="example" aria-label="Example payload">
      <div class="field">
        <span class="label">Example payload</span>
        {type && json !== "{}"
          ? <Code id="example-payload" label={type.name} text={text} json />
          : (
            <p class="code empty">
              {type ? `${type.name} has no example.` : "Choose a type to see its example."}
            </p>
          )}
        <When kinds={["webhook"]}>
          <small>
            This is the event's <code>data</code>, sent in a signed POST. Respond with 2xx within{" "}
            {defaultTimeoutSeconds({ ...f, kind: "webhook" })} seconds. An event gets up to{" "}
            {summarizeSchedule(services.scheduleOf())}.
          </small>
        </When>
      </div>
    </aside>
  );
}
