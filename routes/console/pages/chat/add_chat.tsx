/** "Add Slack", "Add Teams" and "Add Discord": one short form, and one call of the API. */
import { ApiError } from "../../../../lib/errors.ts";
import { maskUserinfo } from "../../../../lib/http/auth/userinfo.ts";
import { CHAT_SERVICES, type Integration } from "../../../../lib/destinations/chat/services.ts";
import { MAX_URL_BYTES } from "../../../../lib/limits.ts";
import { type Place, placeOf } from "../../reach.ts";
import type { EndpointCreated } from "../../shapes.ts";
import { type ConsoleContext, page, type PageView, redirect, type View } from "../../table.ts";
import { Card, described, Field, Head, PostForm, Refused } from "../../ui/kit.ts";
import { crumbsOf } from "../endpoint/frame.tsx";
import { limitPage } from "../endpoint/form/limit_page.tsx";
import { isTypeWarning } from "../endpoint/type_warnings.tsx";
import { TypesField } from "../endpoint/types_field.tsx";
import { newOnce } from "../endpoint/acts.tsx";
import { type Draft, draftFrom, EMPTY_DRAFT } from "../endpoint/form/draft.ts";
import { refusedBy } from "../endpoint/form/refused.ts";
import { mayCreate } from "../endpoint/list.tsx";
import { typesFor } from "../types.ts";
import { addChatPath, addChatTitle } from "./parts.tsx";
import {
  ALL_CUSTOMERS,
  ALL_CUSTOMERS_LABEL,
  AllCustomersField,
  demandConfirmation,
} from "../endpoint/add/all_customers.tsx";
import { chooseTenantPage } from "../endpoint/add/choose_tenant.tsx";

const LABELS: Record<string, string> = {
  url: "Webhook URL",
  description: "Name",
  events: "Event types",
  ...ALL_CUSTOMERS_LABEL,
};

export async function addChat(c: ConsoleContext, integration: Integration): Promise<View> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  if (!mayCreate(place, c.visitor)) {
    throw new ApiError(
      "scope_denied",
      `Cannot add ${CHAT_SERVICES[integration].title} here with this key.`,
      place.scope.level === "partner" ? "Use a key of the partner." : "Use a key with webhooks:manage.",
    );
  }
  if (c.form.size === 0) {
    return await chooseTenantPage(c, place, addChatTitle(integration)) ?? await limitPage(c, place) ??
      await formPage(c, place, integration, EMPTY_DRAFT);
  }
  const draft = draftFrom(c.form);
  const body = {
    integration,
    url: draft.url,
    description: draft.settings.description || CHAT_SERVICES[integration].title,
    events: draft.all ? ["*"] : draft.events,
  };
  try {
    demandConfirmation(c, place);
    const { id, warnings = [] } = await c.api.call<EndpointCreated>(
      place.tenant === null ? "POST /v1/webhooks" : "POST /v1/tenants/{tenant_id}/webhooks",
      { params: place.tenant === null ? {} : { tenant_id: place.tenant.id }, body, once: c.form.get("once") },
    );
    // No chat service verifies signatures, so the secret is not shown.
    const next = warnings.some(isTypeWarning) ? "/edit?done=saved" : "?done=chat";
    return redirect(`/console/endpoints/${id}${next}`);
  } catch (thrown) {
    return await formPage(c, place, integration, draft, refusedBy(thrown, draft.events));
  }
}

async function formPage(
  c: ConsoleContext,
  place: Place,
  integration: Integration,
  draft: Draft,
  refused?: ReturnType<typeof refusedBy>,
): Promise<PageView> {
  const title = addChatTitle(integration), { steps, placeholder, limit } = CHAT_SERVICES[integration].words;
  const error = (id: string) => refused?.errors.get(id);
  const errors = [...refused?.errors ?? []].map(([id, text]) => ({
    id,
    message: `${LABELS[id] ?? id}: ${text}`,
  }));
  return page(
    title,
    <>
      <Head title={title} lead="Each event becomes a message in a channel." crumbs={crumbsOf(place)} />
      <div class="stack">
        {refused === undefined ? null : <Refused title={refused.title} errors={errors} />}
        <Card title="Where to get the URL">
          <ol class="how-to">{steps.map((step) => <li>{step}</li>)}</ol>
        </Card>
        <Card title="The channel">
          <PostForm action={addChatPath(place, integration)} csrf={c.csrf} once={newOnce(c)} label={title}>
            <AllCustomersField
              c={c}
              place={place}
              action={addChatPath(place, integration)}
              error={error(ALL_CUSTOMERS)}
            />
            <Field
              id="url"
              label={LABELS.url!}
              error={error("url")}
              hint="Whoever has it can post to the channel, so pages do not show it again."
            >
              <input
                id="url"
                name="url"
                type="url"
                required
                autocomplete="off"
                maxlength={MAX_URL_BYTES}
                value={maskUserinfo(draft.url)}
                placeholder={placeholder}
                {...described("url", error("url"))}
              />
            </Field>
            <Field
              id="description"
              label={LABELS.description!}
              error={error("description")}
              hint="Optional, such as #orders."
            >
              <input
                id="description"
                name="description"
                value={draft.settings.description}
                {...described("description", error("description"))}
              />
            </Field>
            <TypesField
              draft={draft}
              types={await typesFor(c, place)}
              custom={place.tenant === null}
              error={error("events")}
            />
            <p class="hint">{limit}</p>
            <div class="actions">
              <button type="submit" class="primary" data-busy="Saving …">{title}</button>
              <a class="button" href={`/console/${place.path}/endpoints`}>Cancel</a>
            </div>
          </PostForm>
        </Card>
      </div>
    </>,
    { place, nav: "endpoints", ...(refused === undefined ? {} : { status: 400 }) },
  );
}
