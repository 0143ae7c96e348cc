/** "Add endpoint": chooses the page to show, and creates the endpoint. */
import { notOffered } from "../../../../../actors/accounts/endpoints/portal_rules/options.ts";
import { INTEGRATIONS } from "../../../../../lib/destinations/chat/services.ts";
import { DESTINATION_KINDS } from "../../../../../lib/destinations/kinds.ts";
import { ApiError } from "../../../../../lib/errors.ts";
import { offersKind } from "../../../offers.ts";
import { placeOf } from "../../../reach.ts";
import type { EndpointCreated } from "../../../shapes.ts";
import { type ConsoleContext, page, type PageView, type View } from "../../../table.ts";
import { Head } from "../../../ui/kit.ts";
import { typesFor } from "../../types.ts";
import { withFilterTried } from "../form/filter.tsx";
import { type EndpointForm, partsFor, readParts, refused, refusedStatus } from "../form/part.ts";
import { mayCreate } from "../list.tsx";
import { toSetup } from "../setup/new_secret.ts";
import { chooseTenantPage } from "./choose_tenant.tsx";
import { limitNote } from "./limit.tsx";
import { addPage, offeredKinds, PARTS, TITLE } from "./page.tsx";

export async function addEndpoint(c: ConsoleContext): Promise<View> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!),
    kinds = offeredKinds(c);
  if (kinds.length === 0) throw notOffered(TITLE);
  if (!mayCreate(place, c.visitor)) {
    throw new ApiError(
      "scope_denied",
      "Cannot add an endpoint here with this key.",
      place.scope.level === "partner" ? "Use a key of the partner." : "Use a key with webhooks:manage.",
    );
  }
  const asked = c.form.get("kind") ?? c.query.get("kind") ?? "webhook";
  const kind = kinds.find((name) => name === asked) ?? kinds[0]!;
  const f: EndpointForm = {
    c,
    place,
    row: null,
    kind,
    isReadOnly: false,
    refusal: null,
    types: await typesFor(c, place),
  };
  if (c.form.size === 0) {
    return await chooseTenantPage(c, place) ?? await limitPage(f) ?? await addPage(f);
  }
  let made: EndpointCreated;
  try {
    if (kind !== asked) {
      throw new ApiError("invalid_request", "This kind of endpoint does not exist.", "Choose another.");
    }
    if (!offersKind(c, kind)) throw notOffered(DESTINATION_KINDS[kind].title);
    if (c.form.has("try")) return await addPage(await withFilterTried(f));
    made = await create(f);
  } catch (thrown) {
    return { ...await addPage(refused(f, partsFor(f, PARTS), thrown)), status: refusedStatus(thrown) };
  }
  return await toSetup(c, made, "added");
}

/** The form also holds the fields of the kinds that are not chosen. They are not read. */
function create(f: EndpointForm): Promise<EndpointCreated> {
  const { c, kind, place: { tenant } } = f;
  const chat = INTEGRATIONS.some((name) => name === kind) &&
    { integration: kind, description: DESTINATION_KINDS[kind].title };
  return c.api.call(tenant === null ? "POST /v1/webhooks" : "POST /v1/tenants/{tenant_id}/webhooks", {
    params: tenant === null ? {} : { tenant_id: tenant.id },
    body: { ...chat, ...readParts(f, partsFor(f, PARTS)) },
    once: c.form.get("once"),
  });
}

/** Null while there is room for another endpoint. */
async function limitPage({ c, place }: EndpointForm): Promise<PageView | null> {
  const note = await limitNote(c, place);
  const head = <Head title={TITLE} back={[`/console/${place.path}/endpoints`, "Endpoints"]} />;
  return note && page(TITLE, <>{head}{note}</>, { place, nav: "endpoints" });
}
