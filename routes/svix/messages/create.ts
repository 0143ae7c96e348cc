/** `POST /api/v1/app/{app}/msg`: a translation between Svix's message and `actors/ingest/accept_message.ts`. */
import { importViewOf } from "../../../actors/accounts/tenants/imports/import_view.ts";
import { type Principal, principalOf } from "../../../actors/accounts/model/principal.ts";
import { acceptMessage, type MessageDeps } from "../../../actors/ingest/accept_message.ts";
import { storedChannels } from "../../../lib/events/channels.ts";
import type { EventKey } from "../../../lib/ids.ts";
import type { JsonText } from "../../../lib/json/json.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import { givenIds } from "../../../lib/store/events/event_ids.ts";
import { loadEvent } from "../../../lib/store/events/event_store.ts";
import { changeLost } from "../../../actors/idempotency/rows.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import type { Reply, Route, Uses } from "../../server/table.ts";
import { applicationOrCreated, type CallerDeps } from "../applications/create.ts";
import { renamingFields, svixError } from "../dialect/errors.ts";
import { svixRoute } from "../dialect/route.ts";
import { appRef, queryFlag } from "../dialect/schemas.ts";
import { type Content, contentOf, MESSAGE_PAYLOAD } from "./content.ts";
import { type MessageIn, messageIn, payloadKeptMs, refuseScheduled } from "./schemas.ts";
import { messageShown, payloadOf, showMessage, showPayload } from "./show.ts";
import { missingFormFaults } from "../../../lib/events/missing_forms.ts";
import { eventWarnings } from "../../api/owners.ts";
import { withWarnings } from "../../server/selectors.ts";

const FIELD_NAMES = { type: "eventType", data: "payload" };

export const messageRoutes: Route<MessageDeps & CallerDeps & Uses<"owners" | "budgetOf">>[] = [
  svixRoute({
    method: "POST",
    path: "/api/v1/app/{tenant_id}/msg",
    permission: "events:send",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Send a message to an application's endpoints.",
    params: { tenant_id: appRef },
    query: { with_content: queryFlag(true) },
    payloads: MESSAGE_PAYLOAD,
    body: messageIn,
    response: messageShown.extend({ warnings: eventWarnings }),
    status: 202,
    replay: (key, { searchParams }, services) =>
      repeated(services, key, searchParams.get("with_content")?.toLowerCase() !== "false"),
    async missingTenant(ctx) {
      const { params, body, json, services } = ctx;
      // A message that is refused creates no application.
      if (body.application) await checked(body, json!, services, services.budgetOf(ctx.key.id));
      return (await applicationOrCreated(ctx, params.tenant_id, body.application)).id;
    },
    async handler({ body, json, query, key, tenant, budget, keyedEvent, services }) {
      const content = await checked(body, json!, services, budget);
      const { eventType: type, eventId } = body, channels = storedChannels(body.channels);
      const message = {
        principal: senderTo(tenant, key),
        tenant,
        event: { type, event_id: eventId ?? undefined, channels, ...content },
        payloadKeptMs: payloadKeptMs(body, tenant),
        runner: keyedEvent ?? services.owners,
        budget,
      };
      const result = await renamingFields(FIELD_NAMES, () => acceptMessage(services, message));
      const { id, occurred_at: at, duplicate, warnings = [] } = result;
      if (duplicate) {
        throw svixError(
          409,
          "conflict",
          "Cannot send the message: this application has one with its eventId.",
        );
      }
      const payload = query.with_content ? showPayload(content.data.text, content.raw_type) : undefined;
      return { body: withWarnings(showMessage({ id, type, at, channels }, eventId, payload), warnings) };
    },
  }),
];

/** A new type is registered in the sender's scope. For an organization's token that is the partner of its import. */
function senderTo({ partner_id: partner }: TenantRow, key: KeyRow): Principal {
  const principal = principalOf(key), isImported = partner !== null && importViewOf(key)?.home === partner;
  return isImported ? { ...principal, scope: { level: "partner", partner } } : principal;
}

/** What the schema cannot check. @throws ApiError 400, 413 */
function checked(body: MessageIn, json: JsonText, { now }: Uses<"now">, budget: Budget): Promise<Content> {
  refuseScheduled(body, now());
  return contentOf(json, body.transformationsParams, budget);
}

/** The first response, built again from its event. So no copy outlives a payload that was erased. */
async function repeated({ kv }: Uses<"kv">, key: EventKey, withContent: boolean): Promise<Reply> {
  const event = await loadEvent(kv, key);
  if (event === null) throw changeLost();
  const given = await givenIds(kv, [{ key, id: event.id, given: true }]);
  const message = showMessage(event, given.get(key), withContent ? payloadOf(event) : undefined);
  const warnings = missingFormFaults(event.type, event.extras?.missing ?? []);
  return { body: withWarnings(message, warnings) };
}
