/** Who gets e-mail alerts: a settings page of each endpoint, and a page of each tenant. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { MAX_ALERT_RECIPIENTS } from "../../../../actors/alerts/recipients.ts";
import { ApiError, notFound } from "../../../../lib/errors.ts";
import type { RecipientList } from "../../../api/alert_recipients.ts";
import { fieldErrorsOf } from "../../field_errors.ts";
import { ofFeature, offers } from "../../offers.ts";
import { endpointOf, placeOf } from "../../reach.ts";
import {
  type ConsoleContext,
  type ConsoleRow,
  ENDPOINT,
  get,
  type Html,
  page,
  type PageView,
  post,
  redirect,
  type View,
} from "../../table.ts";
import {
  Card,
  described,
  Empty,
  Field,
  Form,
  Head,
  Note,
  Pill,
  Refused,
  Table,
  Th,
  type Tone,
} from "../../ui/kit.ts";
import { Act, baseOf } from "../endpoint/frame.tsx";
import { settingsFrame } from "../endpoint/settings/frame.tsx";
import { TenantHead } from "../tenant/head.tsx";

/** The list that a page manages. */
interface Owner {
  here: string;
  /** The list's path in the API, and its parameters. */
  api: string;
  params: Record<string, string>;
  about: string;
  /** For an endpoint: its tenant, whose recipients also get its alerts. */
  tenant: string | null;
  frame(body: Html): PageView | Promise<PageView>;
}

type Action = "add" | "resend" | "remove";

const TITLE = "E-mail alerts";
const DONE: Record<Action, string> = {
  add: "Saved. A new address gets alerts once it has confirmed through the link that we e-mail to it.",
  resend: "Another confirmation e-mail is on its way.",
  remove: "The address is removed.",
};
const STATUSES: Record<RecipientList["data"][number]["status"], [Tone, string]> = {
  pending: ["warn", "Not confirmed yet"],
  confirmed: ["ok", "Confirmed"],
  unsubscribed: ["idle", "Unsubscribed"],
};
const TENANT_LIST = "/v1/tenants/{tenant_id}/alert-recipients";

async function ownerOf(c: ConsoleContext): Promise<Owner> {
  const reach = { kv: c.services.kv, key: c.visitor.key }, { webhook_id } = c.params;
  if (webhook_id !== undefined) {
    const found = await endpointOf(reach, webhook_id);
    return {
      here: `${baseOf(found.row)}/email-alerts`,
      api: "/v1/webhooks/{webhook_id}/alert-recipients",
      params: { webhook_id },
      about: "this endpoint",
      tenant: found.row.tenant_id,
      frame: (body) => settingsFrame(c, found, "email-alerts", body),
    };
  }
  const place = await placeOf(reach, c.params.scope!);
  if (place.tenant === null) throw notFound("route");
  const { portal } = c.visitor, back = [`/console/${place.path}/endpoints`, "Endpoints"] as const;
  const head = portal ? <Head title={TITLE} back={back} /> : <TenantHead c={c} place={place} />;
  return {
    here: `/console/${place.path}/email-alerts`,
    api: TENANT_LIST,
    params: { tenant_id: place.tenant.id },
    about: "any endpoint",
    tenant: null,
    frame: (body) => page(TITLE, <>{head}{body}</>, { place, nav: portal ? "endpoints" : "tenants" }),
  };
}

async function act(c: ConsoleContext, action: Action): Promise<View> {
  const owner = await ownerOf(c), { api } = owner, once = c.form.get("once");
  const params = { ...owner.params, ...c.params.recipient_id && { recipient_id: c.params.recipient_id } };
  try {
    if (action === "remove") await c.api.call(`DELETE ${api}/{recipient_id}`, { params });
    else if (action === "resend") await c.api.call(`POST ${api}/{recipient_id}/resend`, { params, once });
    else await c.api.call(`POST ${api}`, { params, body: { addresses: [c.form.get("addresses") ?? ""] } });
    return redirect(`${owner.here}?done=${action}`);
  } catch (thrown) {
    if (!(thrown instanceof ApiError)) throw thrown;
    if (offers(c, "email_alerts") && ![400, 409, 429].includes(thrown.status)) throw thrown;
    return { ...await show(c, owner, thrown), status: thrown.status };
  }
}

async function show(c: ConsoleContext, owner: Owner, refused: ApiError | null = null): Promise<PageView> {
  const list = await c.api.call<RecipientList>(`GET ${owner.api}`, { params: owner.params });
  const inherited = owner.tenant &&
    await c.api.call<RecipientList>(`GET ${TENANT_LIST}`, { params: { tenant_id: owner.tenant } });
  const shared = inherited && inherited.data.length > 0 ? inherited : null;
  const manage = holds(c.visitor.key, "webhooks:manage"), done = c.query.get("done") ?? "";
  const error = refused ? fieldErrorsOf(refused)[0]?.message : undefined;
  const text = (refused?.details?.not_added as string[] | undefined)?.join(", ") ?? c.form.get("addresses") ??
    "";
  return owner.frame(
    <div class="stack">
      {Object.hasOwn(DONE, done) && <Note tone="ok" title={DONE[done as Action]} />}
      {refused &&
        (error
          ? <Refused title="No address was added." errors={[{ id: "addresses", message: error }]} />
          : <Refused title={`${refused.message} ${refused.fix}`} errors={[]} />)}
      {!list.email_enabled && (
        <Note tone="warn" title="E-mail alerts are off: this service has no mail server.">
          <p>
            {c.visitor.portal ? "No e-mail is sent. Ask support to turn them on." : (
              <>
                The operator turns them on with <code>PM_SMTP_URL</code>. See{" "}
                <a href="/docs/guides/email-alerts">the guide</a>.
              </>
            )}
          </p>
        </Note>
      )}
      {shared && (
        <Card
          title="Recipients for all endpoints"
          flush
          hint={<a class="link" href={`/console/${owner.tenant}/email-alerts`}>Manage</a>}
        >
          <Recipients c={c} list={shared} base={null} label="Recipients for all endpoints" />
        </Card>
      )}
      <Card title={shared ? "Recipients for this endpoint only" : "Recipients"} flush>
        {list.data.length > 0
          ? <Recipients c={c} list={list} base={manage ? owner.here : null} label="Recipients" />
          : (
            <Empty icon="bell" title={shared ? "No further addresses" : "No addresses yet"}>
              A recipient gets an e-mail when {owner.about}{" "}
              fails in whole or in part, recovers or is disabled.
            </Empty>
          )}
      </Card>
      {manage && list.email_enabled && addForm(c, owner, text, error)}
    </div>,
  );
}

/** @param p.base where its buttons post to. Null: it has none. */
function Recipients(
  { c, list, ...p }: { c: ConsoleContext; list: RecipientList; base: string | null; label: string },
): Html {
  const button = (path: string, text: string, address: string): Html =>
    p.base && (
      <Act c={c} class="button small" action={`${p.base}/${path}`}>
        {text} <span class="sr">{address}</span>
      </Act>
    );
  return (
    <Table label={p.label} head={["Address", "Status", null].map((text) => <Th>{text}</Th>)}>
      {list.data.map(({ id, address, status, failed_at }) => (
        <tr>
          <td class="break">{address}</td>
          <td>
            <Pill tone={STATUSES[status][0]}>{STATUSES[status][1]}</Pill>{" "}
            {failed_at && <Pill tone="bad">Last e-mail failed</Pill>}
          </td>
          <td class="num" data-label="">
            {status !== "confirmed" && list.email_enabled &&
              button(`${id}/resend`, "Resend confirmation", `to ${address}`)}{" "}
            {button(`${id}/remove`, "Remove", address)}
          </td>
        </tr>
      ))}
    </Table>
  );
}

function addForm(c: ConsoleContext, owner: Owner, text: string, error: string | undefined): Html {
  const hint = `Up to ${MAX_ALERT_RECIPIENTS} in all. Each gets a link to confirm first.`;
  const input = { id: "addresses", name: "addresses", ...described("addresses", error) };
  return (
    <Form c={c} action={owner.here} label="Add recipients">
      <Field id="addresses" label="E-mail addresses" hint={hint} error={error}>
        <textarea {...input} rows={2} required inputmode="email" autocapitalize="off" spellcheck={false}>
          {text}
        </textarea>
      </Field>
      <div>
        <button type="submit" class="button primary" data-busy="Adding…">Add</button>
      </div>
    </Form>
  );
}

export const alertRecipientRows: readonly ConsoleRow[] = [`${ENDPOINT}/email-alerts`, "/{scope}/email-alerts"]
  .flatMap((path) => [
    ...ofFeature("email_alerts", [get(path, "webhooks:read", async (c) => await show(c, await ownerOf(c)))]),
    // The API refuses these in a portal without the feature, and the page keeps what was typed.
    post(path, "webhooks:manage", (c) => act(c, "add")),
    post(`${path}/{recipient_id}/resend`, "webhooks:manage", (c) => act(c, "resend")),
    post(`${path}/{recipient_id}/remove`, "webhooks:manage", (c) => act(c, "remove")),
  ]);
