/** Creating an endpoint and changing one: the same form, with what the API refuses said beside its field. */
import { maskedUrl } from "../../../../../lib/destinations/chat/masking.ts";
import { ApiError } from "../../../../../lib/errors.ts";
import { live } from "../../../../../actors/accounts/endpoints/endpoints.ts";
import { withoutPolicy } from "../../../../../actors/delivery/model/endpoint_policy.ts";
import { scopeDenied } from "../../../../server/scope.ts";
import { endpointOf, placeOf } from "../../../reach.ts";
import type { EndpointCreated } from "../../../shapes.ts";
import { type ConsoleContext, redirect, type View } from "../../../table.ts";
import { newAuthBody } from "../../authentication/auth_fields.tsx";
import { removedCredentials } from "../../authentication/url_change.tsx";
import { bodyOf, draftFrom, draftOf, EMPTY_DRAFT, headersOf } from "./draft.ts";
import { mayManage, ownSecret, secretPage } from "../acts.tsx";
import { mayCreate } from "../list.tsx";
import { legacyBody } from "./legacy.tsx";
import { reviewFilterOf, tryDraft } from "../filter.tsx";
import { labelsBody } from "./labels.tsx";
import { formPage } from "./page.tsx";
import { limitPage } from "./limit_page.tsx";
import { demandConfirmation } from "../add/all_customers.tsx";
import { chooseTenantPage } from "../add/choose_tenant.tsx";

export async function newEndpoint(c: ConsoleContext): Promise<View> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  if (!mayCreate(place, c.visitor)) {
    throw new ApiError(
      "scope_denied",
      "Cannot create an endpoint here with this key.",
      place.scope.level === "partner" ? "Use a key of the partner." : "Use a key with webhooks:manage.",
    );
  }
  if (c.form.size === 0) {
    return await chooseTenantPage(c, place, "New endpoint") ?? await limitPage(c, place) ??
      await formPage(c, place, EMPTY_DRAFT, null);
  }
  const draft = draftFrom(c.form);
  try {
    if (c.form.has("try")) {
      return await formPage(c, place, draft, null, await tryDraft(c, place, draft));
    }
    demandConfirmation(c, place);
    const headers = headersOf(draft.headers);
    const call = {
      body: {
        ...bodyOf(draft),
        ...(Object.keys(headers).length === 0 ? {} : { headers }),
        ...labelsBody(c),
        ...ownSecret(draft.secret),
        ...newAuthBody(c.form),
        ...legacyBody(draft.legacy),
      },
      once: c.form.get("once"),
    };
    const made = place.tenant === null
      ? await c.api.call<EndpointCreated>("POST /v1/webhooks", call)
      : await c.api.call<EndpointCreated>("POST /v1/tenants/{tenant_id}/webhooks", {
        ...call,
        params: { tenant_id: place.tenant.id },
      });
    return secretPage(
      "Endpoint created",
      made.require_verification
        ? "Its events wait until you have set up the receiver and verified the endpoint on its page."
        : place.tenant === null
        ? "It receives the events of all customers from now on."
        : "The endpoint receives events from now on.",
      made,
      maskedUrl(made),
      place,
      c.services.config.egressAddresses,
    );
  } catch (thrown) {
    return await formPage(c, place, draft, null, { thrown });
  }
}

export async function editEndpoint(c: ConsoleContext): Promise<View> {
  const { place, row } = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  live(row);
  if (!mayManage(c.visitor, { row })) throw scopeDenied("it cannot change this endpoint");
  if (c.form.size === 0) {
    return await formPage(c, place, draftOf(withoutPolicy(row)), row, await reviewFilterOf(c, row));
  }
  const draft = draftFrom(c.form);
  try {
    if (c.form.has("try")) {
      return await formPage(c, place, draft, row, await tryDraft(c, place, draft, row.id));
    }
    const headers = draft.headers === "" ? {} : { headers: headersOf(draft.headers) };
    const removed = c.form.get("no_headers") === "1" ? { headers: null } : {};
    const noLegacy = c.form.get("no_legacy") === "1" ? { legacy_signature: null } : {};
    const { warnings } = await c.api.call<Pick<EndpointCreated, "warnings">>(
      "PATCH /v1/webhooks/{webhook_id}",
      {
        params: { webhook_id: row.id },
        body: {
          ...bodyOf(draft),
          ...labelsBody(c),
          ...headers,
          ...removed,
          ...legacyBody(draft.legacy),
          ...noLegacy,
          ...removedCredentials(c.form, row),
        },
      },
    );
    const here = `/console/endpoints/${row.id}`;
    // The endpoint's own page has the notice about its URL.
    return redirect(
      !warnings?.some(({ path }) => path !== "url") ? `${here}?done=saved` : `${here}/edit?done=saved`,
    );
  } catch (thrown) {
    return await formPage(c, place, draft, row, { thrown });
  }
}
