/** The form that creates or edits an endpoint, with each error beside its field. */
import { hasReadableSecrets } from "../../../../../actors/accounts/endpoints/credentials/read_back.ts";
import { settingList, SETTINGS } from "../../../../../actors/accounts/endpoints/settings/all.ts";
import { RATE_HELP } from "../../../../../actors/accounts/endpoints/settings/pacing.ts";
import { rateWords } from "../../../../../lib/rate_words.ts";
import { HelpLink } from "../../../help/links.tsx";
import { hasMask } from "../../../../../lib/destinations/chat/masking.ts";
import { maskUserinfo } from "../../../../../lib/http/auth/userinfo.ts";
import { MAX_URL_BYTES } from "../../../../../lib/limits.ts";
import type { EndpointRow } from "../../../../../lib/store/rows/endpoints.ts";
import { holds } from "../../../../../actors/accounts/reach.ts";
import { typeWarnings } from "../../../../../actors/accounts/subscriptions/type_warnings.ts";
import type { Place } from "../../../reach.ts";
import { type ConsoleContext, page, type PageView } from "../../../table.ts";
import { described, Field, Head, Note, PostForm, Refused } from "../../../ui/kit.ts";
import { AUTH_LABELS, NewAuthFields, SecretsAgain } from "../../authentication/auth_fields.tsx";
import { moveErrorsToUrl, RemoveCredentials } from "../../authentication/url_change.tsx";
import { headerList } from "../headers.tsx";
import { channelsOf, type Draft } from "./draft.ts";
import { newOnce, SecretField } from "../acts.tsx";
import { LEGACY_LABELS, LegacyFields } from "./legacy.tsx";
import { SettingFields, SettingGroup } from "../plain_settings.tsx";
import { FilterField, type FilterFindings } from "../filter.tsx";
import { scheduleHelp } from "../retries.tsx";
import { TypeWarnings } from "../type_warnings.tsx";
import { TypesField } from "../types_field.tsx";
import { typesFor } from "../../types.ts";
import { ALL_CUSTOMERS, ALL_CUSTOMERS_LABEL, AllCustomersField } from "../add/all_customers.tsx";
import { LabelFields } from "./labels.tsx";
import { refusedBy } from "./refused.ts";
import { AudienceMark } from "../../../parts/audience.tsx";

const LABELS: Record<string, string> = {
  ...Object.fromEntries(settingList.map(([name, { label }]) => [name, label])),
  identities: SETTINGS.identity_ids.label,
  v1a: SETTINGS.signature_versions.label,
  ...ALL_CUSTOMERS_LABEL,
  ...AUTH_LABELS,
  ...LEGACY_LABELS,
};

export async function formPage(
  c: ConsoleContext,
  place: Place,
  draft: Draft,
  row: EndpointRow | null,
  { thrown, ...findings }: FilterFindings & { thrown?: unknown } = {},
): Promise<PageView> {
  const refused = thrown === undefined ? null : refusedBy(thrown, draft.events, channelsOf(draft) ?? []);
  if (refused !== null && !c.form.get("auth")) moveErrorsToUrl(refused.errors);
  const error = (id: string) => refused?.errors.get(id);
  const types = await typesFor(c, place);
  const { services, visitor: { key } } = c;
  const misspelt = row === null || c.form.size > 0
    ? []
    : await typeWarnings(services, row, services.budgetOf(key.tenant_id ?? key.id));
  const action = row === null ? `/console/${place.path}/endpoints/new` : `/console/endpoints/${row.id}/edit`;
  const readable = hasReadableSecrets(place.tenant);
  const title = row === null ? "New endpoint" : "Edit endpoint";
  const policy = place.tenant?.policy, tenantRate = policy?.endpoint_max_per_second;
  const own = {
    max_per_second: tenantRate !== undefined &&
      { help: `${RATE_HELP} Empty: ${rateWords(tenantRate)}, the default here.` },
    require_verification: policy?.require_verification && { choices: { "": "Required for every new URL" } },
    retry_schedule: { help: scheduleHelp(draft.settings.retry_schedule!, services.scheduleOf(), place) },
  };
  const plain = { texts: draft.settings, place, error, own };
  return page(
    title,
    <>
      <Head
        title={title}
        lead={row === null
          ? `For ${
            place.tenant === null ? "all customers" : place.name
          }. The secret to verify deliveries is shown${readable ? "" : " once,"} after this.`
          : (
            <>
              {row.url}
              <AudienceMark row={row} />
            </>
          )}
        crumbs={[[`/console/${place.path}`, place.name], [`/console/${place.path}/endpoints`, "Endpoints"]]}
      />
      <div class="stack">
        {refused === null ? null : (
          <Refused
            title={refused.title}
            errors={[...refused.errors].map(([id, message]) => ({
              id,
              message: `${LABELS[id] ?? id}: ${message}`,
            }))}
          />
        )}
        <SecretsAgain type={c.form.get("auth")} form={c.form} />
        <TypeWarnings
          warnings={misspelt}
          title={c.query.has("done")
            ? "Saved, but an event type may be misspelt."
            : "An event type may be misspelt."}
        >
          <a href="#events">Change the types</a>, or go{" "}
          <a href={`/console/endpoints/${row?.id}`}>to the endpoint</a>.
        </TypeWarnings>
        {row === null || findings.tried !== undefined || !findings.warnings?.length ? null : (
          <Note
            tone="warn"
            title={c.query.has("done") ? "Saved, but the filter may not match." : "The filter may not match."}
          >
            <p>
              <a href="#content">See why</a>, or go{" "}
              <a href={`/console/endpoints/${row.id}`}>to the endpoint</a>.
            </p>
          </Note>
        )}
        <div class="card">
          <div class="body">
            <PostForm action={action} csrf={c.csrf} once={newOnce(c)} label={title}>
              {/* Enter presses the first button of a form, and is to save. */}
              <input type="submit" hidden />
              {row === null
                ? <AllCustomersField c={c} place={place} action={action} error={error(ALL_CUSTOMERS)} />
                : null}
              <Field
                id="url"
                label={SETTINGS.url.label}
                error={error("url")}
                hint={row?.destination
                  ? "It follows from the endpoint's destination, which the API and the command line can change."
                  : row !== null && hasMask(row.url)
                  ? "*** stands for its secret part. Leave it as it is, or paste a whole new URL."
                  : "An https URL with a public host name. Redirects are not followed. It is checked now and again before every attempt. A user:password@ in it becomes basic authentication."}
              >
                <input
                  id="url"
                  name="url"
                  type="url"
                  readonly={row?.destination !== undefined}
                  required
                  maxlength={MAX_URL_BYTES}
                  value={maskUserinfo(draft.url)}
                  placeholder="https://shop.example.com/hook"
                  {...described("url", error("url"))}
                />
              </Field>
              <RemoveCredentials row={row} form={c.form} refused={error("url") !== undefined} />
              <SettingFields section="general" {...plain} />
              <TypesField
                draft={draft}
                types={types}
                custom={place.tenant === null}
                error={error("events")}
              />
              {types.mailInUse || draft.identities !== ""
                ? (
                  <Field
                    id="identities"
                    label="Only these identities"
                    error={error("identities")}
                    hint="Ids, one per line. Empty: all. Events without an identity, such as domain.*, are then not sent."
                  >
                    <textarea
                      id="identities"
                      name="identities"
                      rows={2}
                      placeholder="idn_…"
                      {...described("identities", error("identities"))}
                    >
                      {draft.identities}
                    </textarea>
                  </Field>
                )
                : null}
              <SettingGroup section="channels" title="Filter by channel" {...plain} />
              <FilterField
                help={<HelpLink topic="filters" visitor={c.visitor} />}
                text={draft.filter}
                error={error("filter")}
                action={holds(c.visitor.key, "events:read") ? action : null}
                {...findings}
              />
              {row === null ? <NewAuthFields form={c.form} error={error} /> : null}
              <details
                class="group"
                open={error("headers") !== undefined || draft.v1a || draft.v2a || draft.headers !== "" ||
                  draft.secret !== ""}
              >
                <summary>Headers and signatures</summary>
                <div class="form">
                  <Field
                    id="headers"
                    label={SETTINGS.headers.label}
                    error={error("headers")}
                    hint={row !== null && (row.header_names ?? []).length > 0
                      ? `Set now: ${headerList(row)}. ${
                        readable ? "The settings page can reveal values" : "Values are never shown"
                      }. What you write here replaces them all; empty keeps them.`
                      : `Sent with every delivery, one Name: value per line. Values are encrypted${
                        readable
                          ? ". The settings page can reveal them, except for credentials"
                          : " and never shown again"
                      }.`}
                  >
                    <textarea
                      id="headers"
                      name="headers"
                      rows={3}
                      placeholder="X-Api-Key: …"
                      {...described("headers", error("headers"))}
                    >
                      {draft.headers}
                    </textarea>
                  </Field>
                  {row !== null && (row.header_names ?? []).length > 0
                    ? (
                      <label class="check">
                        <input
                          type="checkbox"
                          name="no_headers"
                          value="1"
                          checked={c.form.has("no_headers")}
                        />{" "}
                        Remove all custom headers
                      </label>
                    )
                    : null}
                  <label class="check">
                    <input id="v2a" type="checkbox" name="v2a" value="1" checked={draft.v2a} />
                    <span>
                      Also sign with Ed25519 (<code>v2a</code>), so that receivers can verify with a public
                      key
                    </span>
                  </label>
                  <label class="check">
                    <input id="v1a" type="checkbox" name="v1a" value="1" checked={draft.v1a} />
                    <span>
                      Also sign with the older Ed25519 scheme (<code>v1a</code>)
                    </span>
                  </label>
                  {row === null ? <SecretField text={draft.secret} error={error("secret")} /> : null}
                  <HelpLink topic="signatures" visitor={c.visitor} />
                </div>
              </details>
              <SettingGroup section="format" title="Request format" {...plain} />
              {!row?.destination && (
                <SettingGroup
                  section="receiver"
                  title="Verification and delivery control"
                  help={<HelpLink topic="challenge" visitor={c.visitor} />}
                  {...plain}
                />
              )}
              <SettingGroup
                section="retries"
                title="Retries and timeout"
                help={<HelpLink topic="retries" visitor={c.visitor} />}
                {...plain}
              />
              <LegacyFields
                texts={draft.legacy}
                set={row?.legacy_signature}
                removed={c.form.has("no_legacy")}
                error={error}
              />
              <LabelFields c={c} row={row} error={error} />
              <div class="actions">
                <button type="submit" class="primary" data-busy="Saving …">
                  {row === null ? "Create the endpoint" : "Save"}
                </button>
                <a
                  class="button"
                  href={row === null ? `/console/${place.path}/endpoints` : `/console/endpoints/${row.id}`}
                >
                  Cancel
                </a>
              </div>
            </PostForm>
          </div>
        </div>
      </div>
    </>,
    { place, nav: "endpoints", ...(refused === null ? {} : { status: 400 }) },
  );
}
