/** The forms that add and change a source. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { DEFAULT_OVERLAP_HOURS } from "../../../../actors/accounts/keys/key_rules.ts";
import { SOURCES_TENANT } from "../../../../actors/accounts/sources/default_tenant.ts";
import { CHAT_SERVICES, serviceOfUrl } from "../../../../lib/destinations/chat/services.ts";
import type { FieldError } from "../../../../lib/errors.ts";
import { malformed } from "../../../../lib/json/json.ts";
import { offersSecret } from "../../../../lib/sources/handshake_step.ts";
import { providerOf, PROVIDERS } from "../../../../lib/sources/providers.ts";
import type { SourceSaved, SourceShown } from "../../../api/sources.ts";
import { typed } from "../../forms/fields.tsx";
import { type Refusal, RefusalNote, refusalOf } from "../../forms/refusal.tsx";
import { sourcePath } from "../../parts/source.tsx";
import { type ConsoleContext, type Html, page, redirect, type View } from "../../table.ts";
import { Dialog, Fold, Note, Secret } from "../../ui/kit.ts";
import { Input, type InputSpec, labelsFor } from "../endpoint/form/input.tsx";
import { wordsIn } from "../endpoint/form/types.tsx";
import { OVERLAP } from "../endpoint/settings/dialogs.tsx";
import { placeOfPath } from "../export/download.ts";

/** `next` is the next page, if that is not the one behind the form. */
type Saved = Pick<SourceSaved, "warnings"> & { next?: string };

interface SourceForm {
  title: string;
  text: Html;
  /** Stands between the text and the inputs. */
  extra?: Html;
  inputs: (InputSpec & { stored?: string })[];
  custom?: InputSpec[];
  submit(): Promise<Saved>;
}

const ONE = "/v1/sources/{source_id}", OF_TENANT = "/v1/tenants/{tenant_id}";
const SECRET: InputSpec = { name: "secrets_0", label: "Secret", secret: true };
const HANDLER: InputSpec = { name: "url", label: "Handler URL", placeholder: "https://" };
const WORKFLOW: InputSpec = {
  name: "body",
  label: "Request body",
  choices: { "": "Not confirmed", data: "The workflow reads the provider's requests itself" },
};
const HEADERS: InputSpec = {
  name: "forward_headers",
  label: "Other headers to forward",
  optional: true,
  hint: "Write names or prefixes, as in X-Region, X-Acme-*.",
};
const TITLES = Object.fromEntries(
  Object.entries(PROVIDERS).map(([name, { title }]) => [name, title] as const)
    .sort(([a, first], [b, second]) =>
      Number(a === "custom") - Number(b === "custom") || first.localeCompare(second, "en")
    ),
);
const CUSTOM: InputSpec[] = [
  { name: "header", label: "Signature header", hint: "Required. It has the signature or the token." },
  { name: "value", label: "Header value", hint: "Required, such as sha256={hex} or Bearer {secret}." },
  { name: "signs", label: "Signed text", hint: "{body} by default, or such as {timestamp}.{body}." },
  { name: "algorithm", label: "Algorithm", placeholder: "sha256" },
  { name: "timestamp_header", label: "Timestamp header" },
  { name: "id_header", label: "Event ID header", hint: "Without an ID, each repeat is a new event." },
  { name: "id_field", label: "Event ID field", hint: "A path in the body, such as event.id." },
  { name: "type_header", label: "Event type header" },
  { name: "type_field", label: "Event type field" },
];

const secretsIn = (c: ConsoleContext): string[] => [0, 1].flatMap((i) => c.form.get(`secrets_${i}`) || []);

/** A workflow's URL is refused until its author has confirmed the body. */
function confirmationFor({ form }: ConsoleContext): InputSpec[] {
  const service = serviceOfUrl(typed(form, HANDLER.name));
  return service !== null && CHAT_SERVICES[service].sharesUrlsWithWorkflows ? [WORKFLOW] : [];
}

/** Gives an error or a warning the name of its input, and says what the API leaves to its caller. */
function located({ path, message }: FieldError, { form }: ConsoleContext, tenant: string): FieldError {
  const [, index] = /^forward_headers\.(\d+)$/.exec(path) ?? [];
  if (index) {
    return { path: HEADERS.name, message: `${wordsIn(form.get(HEADERS.name))[Number(index)]} ${message}` };
  }
  const way =
    ` To set that policy, open ${tenant} under Tenants, and allow Internal receivers in its settings.`;
  return {
    path: path.replace("custom.", "").replace("secrets.", "secrets_"),
    message: message.includes("policy.internal_targets") ? message + way : message,
  };
}

function addEndpoint({ api, form }: ConsoleContext, { id, tenant_id }: SourceShown): Promise<Saved> {
  const body = { source: id, url: typed(form, "url"), body: form.get(WORKFLOW.name) || undefined };
  return api.call(`POST ${OF_TENANT}/webhooks`, { params: { tenant_id }, body, once: form.get("once") });
}

/** A source's name is unique, so a form that is sent twice creates one source. */
async function create(c: ConsoleContext, tenant_id: string): Promise<Saved> {
  const { form, api } = c, params = { tenant_id }, provider = form.get("provider");
  if (!provider) throw malformed("is required", "provider");
  // The POST would create a mistyped tenant.
  if (tenant_id !== SOURCES_TENANT) await api.call(`GET ${OF_TENANT}/sources`, { params });
  const given = CUSTOM.filter(({ name }) => typed(form, name)).map(({ name }) => [name, typed(form, name)]);
  const custom = provider === "custom" ? Object.fromEntries(given) : undefined;
  if (given.length > 0 && !custom) throw malformed("must be Custom to use its fields", "provider");
  const forward_headers = typed(form, HEADERS.name) ? wordsIn(form.get(HEADERS.name)) : undefined;
  const body = {
    name: typed(form, "name") || provider,
    provider,
    secrets: secretsIn(c),
    custom,
    forward_headers,
  };
  const source = await api.call<SourceSaved>(`POST ${OF_TENANT}/sources`, { params, body });
  try {
    const { warnings = [] } = typed(form, "url") ? await addEndpoint(c, source) : {};
    return { next: sourcePath(source.id), warnings: [...source.warnings ?? [], ...warnings] };
  } catch (thrown) {
    await api.call(`DELETE ${ONE}`, { params: { source_id: source.id } });
    throw thrown;
  }
}

export async function addSource(c: ConsoleContext): Promise<View> {
  const { tenant, path } = await placeOfPath(c), posted = typed(c.form, "tenant_id");
  const tenantId = posted || (tenant?.id ?? SOURCES_TENANT),
    isOwn = !posted && (!tenant || tenant.external_id === SOURCES_TENANT);
  const name = tenant && !posted && holds(c.visitor.key, "tenants:read") ? tenant.name : tenantId;
  const form: SourceForm = {
    title: "Add source",
    text: isOwn
      ? "You get a URL to paste at the provider. No customer gets or sees its events."
      : "The source belongs to this tenant. If that is a customer, they get and see its events.",
    inputs: [
      ...posted ? [{ name: "tenant_id", label: "Tenant ID" }] : [],
      { name: "provider", label: "Provider", choices: { "": "Choose a provider", ...TITLES } },
      {
        name: "name",
        label: "Name",
        optional: true,
        hint: "The provider's by default. It begins each event type, as in stripe.invoice.paid.",
      },
      { ...SECRET, optional: true, hint: "Set it later if the provider asks for the URL first." },
      { ...HANDLER, optional: true, hint: "It becomes an endpoint that gets the source's events." },
      ...confirmationFor(c),
      HEADERS,
    ],
    submit: () => create(c, tenantId),
    custom: CUSTOM,
  };
  return await dialog(
    c,
    form,
    `/console/${path}/sources`,
    name,
    isOwn || posted ? undefined : name,
  );
}

const OfferedSecret = ({ text }: { text: string }): Html => (
  <>
    <Note tone="info" title="This verification token has arrived.">
      Paste it at the provider first, which proves that it is theirs, and copy it for your handler. Once it is
      the secret, it is no longer shown.
    </Note>
    <Secret id="offered-secret" text={text} />
  </>
);

/** By the last segment of their path. */
export const CHANGES: Record<string, (c: ConsoleContext, source: SourceShown) => SourceForm> = {
  "secrets": (c, source, offered = offersSecret(source) ? source.handshake_token : undefined) => ({
    title: "Set secrets",
    text: "These replace all stored secrets. Either one verifies a request. Your handler needs the first.",
    extra: offered && <OfferedSecret text={offered} />,
    inputs: [
      {
        ...SECRET,
        hint: `The secret is ${providerOf({ provider: source.provider }).secretHelp}.`,
        // Anybody who has the URL can send a token, so one click must not replace a working secret with it.
        stored: source.secret_count === 0 ? offered ?? "" : "",
      },
      { name: "secrets_1", label: "Second secret, during a rotation", secret: true, optional: true },
    ],
    submit() {
      if (!c.form.get(SECRET.name)) throw malformed("is required", SECRET.name);
      return c.api.call(`PATCH ${ONE}`, { params: c.params, body: { secrets: secretsIn(c) } });
    },
  }),
  "headers": ({ api, params, form }, { forward_headers = [] }) => ({
    title: "Set headers",
    text: "Your handler always gets the provider's own headers. With each new event it also gets these.",
    inputs: [{ ...HEADERS, stored: forward_headers.join(", ") }],
    submit: () =>
      api.call(`PATCH ${ONE}`, { params, body: { forward_headers: wordsIn(form.get(HEADERS.name)) } }),
  }),
  "add-endpoint": (c, source) => ({
    title: "Add endpoint",
    text: "Your handler gets each new event with the provider's own body, headers and signature format.",
    inputs: [HANDLER, ...confirmationFor(c)],
    submit: () => addEndpoint(c, source),
  }),
  "rotate-url": ({ api, params, form }) => ({
    title: "Rotate URL",
    text:
      "Give the provider the new URL before the current one expires. Earlier URLs keep their own expiry, unless this one expires now.",
    inputs: [{ ...OVERLAP, label: "The current URL expires", hint: "", stored: `${DEFAULT_OVERLAP_HOURS}` }],
    submit() {
      const body = { overlap_hours: Number(typed(form, OVERLAP.name) || DEFAULT_OVERLAP_HOURS) };
      return api.call(`POST ${ONE}/rotate-url`, { params, body, once: form.get("once") });
    },
  }),
  "delete": ({ api, params }, { tenant_id, tenant_external_id }) => ({
    title: "Delete source",
    text: "Its URL stops working for good, and its events stay. Delete its endpoints first.",
    inputs: [],
    async submit() {
      await api.call(`DELETE ${ONE}`, { params });
      return { next: `/console/${tenant_external_id === SOURCES_TENANT ? "platform" : tenant_id}/sources` };
    },
  }),
};

export async function changeSource(c: ConsoleContext): Promise<View> {
  const source = await c.api.call<SourceShown>(`GET ${ONE}`, { params: c.params });
  const form = CHANGES[c.url.pathname.split("/").at(-1)!]!(c, source);
  return await dialog(
    c,
    form,
    sourcePath(source.id),
    source.tenant_external_id ?? source.tenant_id,
    source.name,
  );
}

/** The step after a save with warnings. It is the response to the form, so no text travels in a URL. */
function warningsPage(c: ConsoleContext, next: string, warnings: string[]): View {
  const title = "Saved, with a warning";
  const body = (
    <Dialog c={c} back={next} title={title} action={c.url.pathname} dismiss="Continue" buttons={null}>
      {warnings.map((text) => <Note tone="warn" title="">{text}</Note>)}
    </Dialog>
  );
  return page(title, body, { nav: "sources" });
}

async function dialog(
  c: ConsoleContext,
  form: SourceForm,
  back: string,
  tenant: string,
  lead?: string,
): Promise<View> {
  const { title, text, inputs, custom = [], submit } = form, labels = labelsFor([...inputs, ...custom]);
  let refusal: Refusal | null = null;
  try {
    if (c.form.size > 0) {
      const { next = `${back}?saved`, warnings = [] } = await submit();
      const texts = warnings.map((one) => located(one, c, tenant)).map(({ path, message }) =>
        `${labels[path] ?? path}: ${message}.`
      );
      return texts.length > 0 ? warningsPage(c, next, texts) : redirect(next);
    }
  } catch (thrown) {
    refusal = refusalOf(thrown, labels, (error) => located(error, c, tenant));
  }
  const field = (input: InputSpec): Html => <Input f={{ c, refusal, isReadOnly: false }} {...input} />;
  const isCustom = c.form.get("provider") === "custom" || custom.some(({ name }) => c.form.get(name));
  const tone = inputs.length > 0 ? "primary" : "danger",
    more = <div class="card-body stack">{custom.map(field)}</div>;
  const button = <button type="submit" class={`button ${tone}`} data-busy="Working…">{title}</button>;
  const body = (
    <Dialog c={c} back={back} lead={lead} title={title} action={c.url.pathname} buttons={button}>
      <RefusalNote refusal={refusal} labels={labels} />
      <p>{text}</p>
      {form.extra}
      {inputs.map(field)}
      {custom.length > 0 && <Fold summary="Fields for the provider Custom" open={isCustom}>{more}</Fold>}
    </Dialog>
  );
  return page(title, body, { nav: "sources", status: refusal ? 400 : 200 });
}
