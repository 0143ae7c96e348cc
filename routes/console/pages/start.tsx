/**
 * "Get started": a customer's first page, until an endpoint of his works. Three steps: an endpoint and its secret, code that
 * verifies, and a real type's example that is sent there and back before his eyes.
 */
import { hasReadableSecrets } from "../../../actors/accounts/endpoints/credentials/read_back.ts";
import { DEFAULT_OVERLAP_HOURS } from "../../../actors/accounts/keys/key_rules.ts";
import { HelpLink } from "../help/links.tsx";
import { listenCommand } from "../../../clients/command.ts";
import { plainOf } from "../../../lib/json/json.ts";
import { diagnose } from "../../../lib/destinations/diagnosis.ts";
import type { AttemptId, TenantId } from "../../../lib/ids.ts";
import { maskUserinfo } from "../../../lib/http/auth/userinfo.ts";
import { MAX_URL_BYTES } from "../../../lib/limits.ts";
import { takes } from "../../../lib/events/match.ts";
import { fieldOf, FRAMEWORKS, type ReceiverFill, secretNameOf } from "../../../clients/receiver_code.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { type EndpointRow, isUnverified } from "../../../lib/store/rows/endpoints.ts";
import { createListenToken } from "../../../actors/accounts/portal/listen_tokens.ts";
import { holds } from "../../../actors/accounts/reach.ts";
import { requestFormatOf } from "../../../actors/accounts/endpoints/settings/request_format.ts";
import { attemptOf, attemptsIn } from "../../../actors/delivery/attempts/attempt_store.ts";
import { exampleOf } from "../../api/deliveries.ts";
import { CodeText } from "../ui/code_text.tsx";
import { EgressAddressHint } from "../egress_addresses.tsx";
import { span } from "../format.ts";
import { nameOf } from "../incident_words.ts";
import { BackLink, Support } from "../frame/document.tsx";
import { type Look, lookOf, PLAIN } from "../look.ts";
import { type Endpoint, endpointsOf, type Place, placeOf } from "../reach.ts";
import type { EndpointCreated } from "../shapes.ts";
import { type ConsoleContext, type Html, page, redirect, type View } from "../table.ts";
import { RevealButton } from "./authentication/reveal.tsx";
import { Code, described, Field, Head, Note, PostForm, Secret } from "../ui/kit.ts";
import { AddChatLinks, UrlNotice } from "./chat/parts.tsx";
import { mayManage, newOnce } from "./endpoint/acts.tsx";
import { refusedBy } from "./endpoint/form/refused.ts";
import { baseOf } from "./endpoint/frame.tsx";
import { typesFor } from "./types.ts";
import { chooseTenantPage } from "./endpoint/add/choose_tenant.tsx";

/** Where a customer arrives: at his overview once something of his works. */
export async function firstPage(c: ConsoleContext, home: string): Promise<View> {
  const { kv } = c.services, { key, portal } = c.visitor;
  if (!portal || !key.permissions.includes("webhooks:manage")) return redirect(`/console/${home}`);
  const endpoints = await endpointsOf({ kv, key }, await placeOf({ kv, key }, home));
  const work = await Promise.all(endpoints.map((endpoint) => works(kv, endpoint)));
  return redirect(`/console/${home}${work.includes(true) ? "" : "/start"}`);
}

/**
 * Whether it has taken a delivery, or a test among its first attempts. What fails later is said on the overview, and the
 * first steps are behind him.
 */
async function works(kv: Kv, { row, health }: Endpoint): Promise<boolean> {
  if (row.deleted_at !== null) return false;
  if (health !== null && health.last_success_at !== null) return true;
  let seen = 0;
  for await (const { status } of attemptsIn(kv, row.id)) {
    if (status === "succeeded") return true;
    if (++seen === FIRST_ATTEMPTS) break;
  }
  return false;
}
const FIRST_ATTEMPTS = 50;

/** What a form has done. A secret is shown in the answer to its own form, and not on the next page. */
interface Done {
  endpoint?: string;
  secret?: string | undefined;
  /** What is wrong with the address. */
  refused?: string;
  /** Brings the events to the customer's own machine. */
  command?: string;
}

export async function startPage(c: ConsoleContext): Promise<View> {
  const { kv } = c.services, reach = { kv, key: c.visitor.key };
  const place = await placeOf(reach, c.params.scope!), { tenant } = place;
  if (tenant === null) return (await chooseTenantPage(c, place, "Get started", false))!;
  const endpoint = c.form.get("endpoint") ?? c.query.get("endpoint"), type = c.form.get("type");
  if (type !== null) {
    const { id } = await c.api.call<{ id: string }>("POST /v1/webhooks/{webhook_id}/test", {
      params: { webhook_id: endpoint ?? "" },
      body: { type },
      once: c.form.get("once"),
    });
    const query = new URLSearchParams({ endpoint: endpoint!, type, sent: id });
    return redirect(`/console/${place.path}/start?${query}#try`);
  }
  const done: Done = c.form.size === 0
    ? {}
    : c.form.has("listen")
    ? { command: await commandFor(c, tenant.id) }
    : endpoint === null
    ? await create(c, place)
    : await renew(c, endpoint);
  const endpoints = (await endpointsOf(reach, place)).filter((one) =>
    mayManage(c.visitor, one) && (one.row.integration ?? one.row.destination) === undefined
  ); // a chat or a queue verifies nothing
  const wanted = done.endpoint ?? endpoint,
    shown = endpoints.find(({ row }) => row.id === wanted) ??
      endpoints[0];
  const look = await lookOf(kv, tenant.id), secretName = secretNameOf(look.name);
  return page(
    "Get started",
    <>
      <Head title="Receive your first event" lead={shown?.row.url}>
        <span class="muted">
          {look === PLAIN ? "Events are" : `${look.name}’s events,`} signed with Standard Webhooks
        </span>
        <HelpLink topic="signatures" visitor={c.visitor} />
      </Head>
      <UrlNotice problem={shown?.urlProblem} place={place} />
      <div class="card steps">
        <Step n={1} done={shown !== undefined} title="Create an endpoint, save its secret">
          {shown === undefined
            ? <NewEndpoint c={c} place={place} refused={done.refused} />
            : <KeepSecret c={c} place={place} row={shown.row} name={secretName} done={done} />}
          {endpoints.length > 1 ? <Others endpoints={endpoints} shown={shown!.row} place={place} /> : null}
        </Step>
        {await furtherSteps(c, place, shown?.row ?? null, look, secretName, done.command)}
      </div>
    </>,
    { place, nav: "dashboard", ...(done.refused === undefined ? {} : { status: 400 }) },
  );
}

async function create(c: ConsoleContext, place: Place): Promise<Done> {
  try {
    const made = await c.api.call<EndpointCreated>("POST /v1/tenants/{tenant_id}/webhooks", {
      params: { tenant_id: place.tenant!.id },
      body: { url: (c.form.get("url") ?? "").trim(), events: ["*"] },
      once: c.form.get("once"),
    });
    return { endpoint: made.id, secret: made.secret };
  } catch (thrown) {
    const { title, errors } = refusedBy(thrown);
    return { refused: errors.get("url") ?? title };
  }
}

/** With a token of its own, which reads this tenant's events for some hours. */
async function commandFor({ services, visitor, url }: ConsoleContext, tenant: TenantId): Promise<string> {
  const { consoleUrl, version } = services.config;
  const { token } = await createListenToken(services, tenant, visitor);
  return listenCommand({ origin: consoleUrl ?? url.origin, version }, token, "localhost:3000/hook");
}

/** The options that give `pylota listen` the endpoint's format, where that is not the tenant's default. */
function listenOptions(row: EndpointRow | null, { tenant }: Place): string {
  if (row === null) return "";
  const own = requestFormatOf(row), defaults = tenant?.policy.endpoint_defaults ?? requestFormatOf({});
  return (own.body === defaults.body ? "" : ` --body ${own.body}`) +
    (own.svix_headers === defaults.svix_headers ? "" : ` --svix-headers ${own.svix_headers ? "on" : "off"}`);
}

async function renew(c: ConsoleContext, webhook_id: string): Promise<Done> {
  const made = await c.api.call<EndpointCreated>("POST /v1/webhooks/{webhook_id}/rotate-secret", {
    params: { webhook_id },
    body: {},
    once: c.form.get("once"),
  });
  return { endpoint: made.id, secret: made.secret };
}

function Step({ n, done = false, open = true, title, id, children }: {
  n: number;
  done?: boolean;
  /** Whether it can be done now. */
  open?: boolean;
  title: string;
  id?: string;
  children?: Html;
}) {
  return (
    <section class="step" {...(id === undefined ? {} : { id })}>
      <span id={`step-${n}`} data-with="try">
        <span class={`nth ${done ? "done" : open ? "now" : ""}`}>
          {done
            ? (
              <svg width="12" height="12" viewBox="0 0 12 12" role="img" aria-label="Done">
                <path d="M2 6.5 5 9.5 10 3" />
              </svg>
            )
            : n}
        </span>
      </span>
      <h2>{title}</h2>
      <div class="what">{children}</div>
    </section>
  );
}

const formOf = (c: ConsoleContext, place: Place) => ({
  action: `/console/${place.path}/start`,
  csrf: c.csrf,
  once: newOnce(c),
});

function NewEndpoint(
  { c, place, refused }: { c: ConsoleContext; place: Place; refused: string | undefined },
) {
  return (
    <PostForm {...formOf(c, place)} label="New endpoint">
      <Field
        id="url"
        label="Where events go"
        error={refused}
        hint="An https URL of your server. It need not exist yet, and you can change it later."
      >
        <input
          id="url"
          name="url"
          type="url"
          required
          maxlength={MAX_URL_BYTES}
          value={maskUserinfo(c.form.get("url") ?? "")}
          placeholder="https://shop.example.com/hook"
          {...described("url", refused)}
        />
      </Field>
      <div>
        <button type="submit" class="primary" data-busy="Making it …">Create the endpoint</button>
      </div>
      <div class="actions">
        <span class="hint">Or get messages in a chat:</span>
        <AddChatLinks place={place} small />
      </div>
    </PostForm>
  );
}

function KeepSecret({ c, place, row, name, done }: {
  c: ConsoleContext;
  place: Place;
  row: EndpointRow;
  name: string;
  done: Done;
}) {
  const readable = hasReadableSecrets(place.tenant);
  if (done.secret !== undefined) {
    return (
      <>
        <Secret id="secret" text={`${name}=${done.secret}`} />
        <p class="hint">
          Put it where your server keeps its settings. {readable
            ? "You can reveal it again later."
            : "It is shown this once; the next page no longer has it."}
        </p>
      </>
    );
  }
  if (readable) {
    return (
      <>
        <p>
          You keep it as <code>{name}</code>.
        </p>
        <RevealButton c={c} id={row.id} />
      </>
    );
  }
  return (
    <>
      <p>
        You keep it as <code>{name}</code>. It was shown once, when it was created.
      </p>
      <PostForm {...formOf(c, place)} inline>
        <input type="hidden" name="endpoint" value={row.id} />
        <span>Lost it?</span>
        <button type="submit" class="small-button" data-busy="Making one …">Rotate the secret</button>
        <span class="hint">The old one keeps signing for {DEFAULT_OVERLAP_HOURS} hours.</span>
      </PostForm>
    </>
  );
}

function Others({ endpoints, shown, place }: { endpoints: Endpoint[]; shown: EndpointRow; place: Place }) {
  return (
    <p class="hint">
      Or with another endpoint: {endpoints.filter(({ row }) => row.id !== shown.id).map(({ row }, i) => (
        <>
          {i === 0 ? "" : ", "}
          <a class="wrap" href={`/console/${place.path}/start?endpoint=${row.id}`}>{nameOf(row)}</a>
        </>
      ))}
    </p>
  );
}

async function furtherSteps(
  c: ConsoleContext,
  place: Place,
  row: EndpointRow | null,
  look: Look,
  secretName: string,
  command: string | undefined,
): Promise<Html> {
  const { own, service, mail, mailInUse } = await typesFor(c, place);
  const types = [...own, ...mailInUse ? mail : [], ...service]
    .flatMap((family) => family.types.map(({ name }) => name))
    .filter((name) => row === null || takes(row.events, name));
  const asked = c.query.get("type") ?? "", type = types.includes(asked) ? asked : types[0] ?? "webhook.test";
  const { data } = await exampleOf(c.services, place.scope, type, c.visitor.key);
  const sent = c.query.get("sent"),
    attempt = row === null || sent === null
      ? null
      : await attemptOf(c.services.kv, row.id, sent as AttemptId);
  const body = row === null ? place.tenant?.policy.endpoint_defaults?.body : row.body;
  const worked = attempt?.status === "succeeded";
  const result = attempt === null ? null : await resultOf(c, row!, attempt, look);
  return (
    <>
      <Step n={2} open={row !== null} done={worked} title="Verify the signature">
        <ReceiverCode fill={{ secretName, type, field: fieldOf(plainOf(data)), bare: body === "data" }} />
        <EgressAddressHint addresses={c.services.config.egressAddresses} />
        <div id="local">
          {command !== undefined
            ? (
              <>
                <Code
                  id="command"
                  text={command + listenOptions(row, place)}
                  label="Command for your machine"
                  wrap
                />
                <p class="hint">
                  It signs with a secret of its own and prints it. On your machine, set that one as{" "}
                  <code>{secretName}</code>.
                </p>
              </>
            )
            : holds(c.visitor.key, "events:read")
            ? (
              <PostForm {...formOf(c, place)} inline into="local">
                <input type="hidden" name="listen" value="1" />
                {row === null ? null : <input type="hidden" name="endpoint" value={row.id} />}
                <span class="hint">No public URL yet?</span>
                <button type="submit" class="small-button">Forward events to localhost</button>
              </PostForm>
            )
            : null}
        </div>
      </Step>
      <Step n={3} id="try" open={row !== null} done={worked} title="Send an example">
        {row === null ? <p class="muted">As soon as there is an endpoint.</p> : isUnverified(row)
          ? (
            <>
              <p>
                First make your server respond to a challenge, and{" "}
                <a href={`/console/endpoints/${row.id}`}>verify the endpoint</a>.
              </p>
              <HelpLink topic="challenge" visitor={c.visitor} />
            </>
          )
          : (
            <>
              <PostForm {...formOf(c, place)} inline into="try">
                <input type="hidden" name="endpoint" value={row.id} />
                <select name="type" aria-label="Event type">
                  {(types.length === 0 ? [type] : types).map((name) => (
                    <option value={name} selected={name === type}>{name}</option>
                  ))}
                </select>{" "}
                <button type="submit" class={worked ? "" : "primary"} data-busy="Waiting for your server …">
                  {attempt === null ? "Send it" : "Send it again"}
                </button>
              </PostForm>
              {result ?? <p class="hint">The request and your server’s response appear here.</p>}
            </>
          )}
      </Step>
    </>
  );
}

/** Tabs that need no script: of each framework a choice, its name, and its code. */
function ReceiverCode({ fill }: { fill: ReceiverFill }) {
  return (
    <fieldset class="frameworks">
      <legend class="sr">Your framework</legend>
      {FRAMEWORKS.map(({ id, title, install, code }, i) => (
        <>
          <input type="radio" name="framework" id={`with-${id}`} checked={i === 0} />
          <label for={`with-${id}`}>{title}</label>
          <div class="panel">
            {install === null ? null : (
              <div class="code">
                <pre
                  class="break"
                  tabindex={0}
                  role="region"
                  aria-label={`Install for ${title}`}
                ><code id={`install-${id}`}>{install}</code></pre>
                <button type="button" class="small-button" data-copy={`install-${id}`} hidden>Copy</button>
              </div>
            )}
            <div class="code">
              <pre
                tabindex={0}
                role="region"
                aria-label={`Code for ${title}`}
              ><code id={`code-${id}`}><CodeText text={code(fill)} /></code></pre>
              <button type="button" class="small-button" data-copy={`code-${id}`} hidden>Copy</button>
            </div>
          </div>
        </>
      ))}
    </fieldset>
  );
}

async function resultOf(
  _c: ConsoleContext,
  row: EndpointRow,
  attempt: AttemptRow,
  look: Look,
): Promise<Html> {
  if (attempt.status === "skipped") {
    return (
      <Note tone="warn" title="Skipped by the code: nothing was sent.">
        <p>
          The endpoint's <a href={`${baseOf(row)}/transformation`}>transformation</a> cancels this event.
        </p>
      </Note>
    );
  }
  const found = diagnose(attempt);
  return (
    <div class="stack result">
      {found === null
        ? (
          <Note tone="ok" title={`It works. Your server responded in ${span(attempt.duration_ms)}.`}>
            <p>
              Real events are sent from now on. While your server is down, they are retried.
            </p>
            <p class="actions">
              <BackLink look={look} button />
              <a class="button" href={baseOf(row)}>See what arrives</a>
              <a class="button" href={`${baseOf(row)}/edit`}>Choose event types</a>
            </p>
          </Note>
        )
        : (
          <Note tone="bad" title={found.what}>
            <p>{found.help}</p>
            <Support look={look} />
          </Note>
        )}
    </div>
  );
}
