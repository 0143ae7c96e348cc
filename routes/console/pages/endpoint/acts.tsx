/** What the buttons on an endpoint's page do: each runs the API's own row and leads to the next page. */
import { hasReadableSecrets } from "../../../../actors/accounts/endpoints/credentials/read_back.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { holds } from "../../../../actors/accounts/reach.ts";
import { EgressAddressHint } from "../../egress_addresses.tsx";
import { plural } from "../../format.ts";
import { type Endpoint, endpointOf, type Place } from "../../reach.ts";
import type { EndpointCreated } from "../../shapes.ts";
import { type ConsoleContext, page, type PageView, redirect, type View, type Visitor } from "../../table.ts";
import { described, Field, Head, Note, Secret } from "../../ui/kit.ts";
import { FilterWarnings } from "./filter_warnings.tsx";
import { isTypeWarning, TypeWarnings } from "./type_warnings.tsx";

/** Whether the forms of an endpoint are shown. The API's rows check again what the key may do. */
export const mayManage = ({ key }: Visitor, { row }: Pick<Endpoint, "row">): boolean =>
  holds(key, "webhooks:manage") && key.level !== "identity" && row.deleted_at === null;

/** An id that a form carries, so that sending it twice runs it once. */
export const newOnce = (c: ConsoleContext): string => c.services.ids.ulid();

const target = (c: ConsoleContext) => ({
  params: { webhook_id: c.params.webhook_id! },
  once: c.form.get("once"),
});

export async function setState(
  c: ConsoleContext,
  body: { enabled: boolean } | { paused: boolean },
): Promise<View> {
  await c.api.call("PATCH /v1/webhooks/{webhook_id}", { params: c.params, body });
  return redirect(`/console/endpoints/${c.params.webhook_id}`);
}

/** The endpoint's page says why a challenge failed. */
export async function verifyEndpoint(c: ConsoleContext): Promise<View> {
  const { passed } = await c.api.call<{ passed: boolean }>(
    "POST /v1/webhooks/{webhook_id}/verify",
    target(c),
  );
  return redirect(`/console/endpoints/${c.params.webhook_id}${passed ? "?done=verified" : ""}`);
}

export async function removeEndpoint(c: ConsoleContext): Promise<View> {
  const { place } = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  await c.api.call("DELETE /v1/webhooks/{webhook_id}", { params: target(c).params });
  return redirect(`/console/${place.path}/endpoints?done=deleted`);
}

/** A secret that the receiver has already, for the API. Empty: a new one is made. */
export const ownSecret = (text: string) => text === "" ? {} : { secret: text };

export function SecretField({ text = "", error }: { text?: string; error?: string | undefined }) {
  return (
    <Field
      id="secret"
      label="Own secret"
      error={error}
      hint="Only if the receiver already has one: whsec_ and 24 to 75 bytes in base64. Leave empty to generate a new one."
    >
      <input
        id="secret"
        name="secret"
        value={text}
        autocomplete="off"
        spellcheck={false}
        placeholder="whsec_…"
        {...described("secret", error)}
      />
    </Field>
  );
}

/** Shows the new secret in this very answer. For most tenants it cannot be read later, so there is no page to lead to. */
export async function rotate(c: ConsoleContext): Promise<View> {
  const hours = Number(c.form.get("overlap_hours"));
  if (!Number.isInteger(hours)) {
    throw new ApiError(
      "invalid_request",
      "Cannot rotate: the overlap is not a number.",
      "Choose an overlap from the list.",
    );
  }
  const made = await c.api.call<EndpointCreated>("POST /v1/webhooks/{webhook_id}/rotate-secret", {
    ...target(c),
    body: { overlap_hours: hours, ...ownSecret((c.form.get("secret") ?? "").trim()) },
  });
  const { place, row } = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  const lead = hours === 0
    ? "The old secret is no longer used."
    : `Requests are signed with both the old and the new secret for ${plural(hours, "hour")}.`;
  return secretPage("New signing secret", lead, made, row.url, place);
}

/** Shows a new secret. */
export function secretPage(
  title: string,
  lead: string,
  made: EndpointCreated,
  url: string,
  place: Place,
  egressAddresses?: readonly string[],
): PageView {
  const { warnings = [] } = made, readable = hasReadableSecrets(place.tenant);
  return page(
    title,
    <>
      <Head title={title} lead={url} />
      <div class="stack">
        {made.secret === undefined
          ? (
            <Note tone="warn" title="This form was already submitted, and the secret was shown then.">
              <p>
                {readable
                  ? "You can reveal it in the endpoint's settings."
                  : "A secret is shown only once. If you did not save it, rotate it to get a new one."}
              </p>
            </Note>
          )
          : (
            <>
              <Note tone="ok" title={lead}>
                <p>
                  {readable
                    ? "Copy the secret, or reveal it later in the endpoint's settings."
                    : "Copy the secret now: it is shown only once."} Receivers verify each delivery with it.
                </p>
              </Note>
              <Secret id="secret" text={made.secret} />
            </>
          )}
        <EgressAddressHint addresses={egressAddresses} />
        {warnings.some(({ path }) => path === "url")
          ? (
            <Note tone="warn" title="The URL is saved, but may not work.">
              <p>The endpoint's page says why.</p>
            </Note>
          )
          : null}
        <TypeWarnings
          warnings={warnings.filter(isTypeWarning)}
          title="The event types are saved, but one may be misspelt."
        >
          <a href={`/console/endpoints/${made.id}/edit#events`}>Change the types, once you have the secret</a>
        </TypeWarnings>
        <FilterWarnings
          warnings={warnings.filter((warning) => !isTypeWarning(warning) && warning.path !== "url")}
          title="The filter is saved, but may not match."
        >
          {() => (
            <a href={`/console/endpoints/${made.id}/edit#content`}>
              Change the filter, once you have the secret
            </a>
          )}
        </FilterWarnings>
        <div class="actions">
          <a class="button primary" href={`/console/endpoints/${made.id}`}>Go to the endpoint</a>
        </div>
      </div>
    </>,
    { place, nav: "endpoints" },
  );
}
