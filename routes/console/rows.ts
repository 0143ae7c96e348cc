/** Every row of the console. */
import { INTEGRATIONS } from "../../lib/destinations/chat/services.ts";
import { MAX_BODY_BYTES } from "../../lib/limits.ts";
import { helpPage } from "./help/page.tsx";
import { assetRows } from "./assets/assets.ts";
import { retryEndpoint, retryIncident, sendNow } from "./backlog/retry_now.tsx";
import { accessPage } from "./pages/access.tsx";
import { consentRows } from "./pages/alerts/consent.tsx";
import { alertLinkRow } from "./pages/alerts/open.tsx";
import { alertRecipientRows } from "./pages/alerts/recipients.tsx";
import { attemptsPage } from "./pages/attempts.tsx";
import { auditPage } from "./pages/audit/page.tsx";
import { authenticationPage, saveAuthentication } from "./pages/authentication/page.tsx";
import { reveal } from "./pages/authentication/reveal.tsx";
import { brandingPage } from "./pages/branding.tsx";
import { cataloguePage, typePage } from "./pages/catalogue.tsx";
import { endpointActivity, placeActivity } from "./pages/charts/activity.tsx";
import { addChat } from "./pages/chat/add_chat.tsx";
import { deadLetters, redrive, redriveAll } from "./pages/dead_letters.tsx";
import { deliveriesPage, deliveryPage } from "./pages/deliveries.tsx";
import { redeliver } from "./pages/delivery/page.tsx";
import { endpointPage } from "./pages/endpoint/page.tsx";
import {
  changeRecovery,
  removeEndpoint,
  rotate,
  sendTest,
  setEnabled,
  setPaused,
  verifyEndpoint,
} from "./pages/endpoint/acts.tsx";
import { choicePage, runChoice } from "./pages/endpoint/choice.tsx";
import { decide } from "./pages/endpoint/order.tsx";
import { settingsPage } from "./pages/endpoint/settings.tsx";
import { editEndpoint, newEndpoint } from "./pages/endpoint/form/handlers.tsx";
import { endpointList } from "./pages/endpoint/list.tsx";
import { eraseEventPage, eraseOwnerPage, erasurePage } from "./pages/erasure/pages.tsx";
import { eventPage } from "./pages/event.tsx";
import { changeType } from "./pages/event_type/actions.tsx";
import { deleteTypePage } from "./pages/event_type/delete.tsx";
import { createTypePage, editTypePage } from "./pages/event_type/form.tsx";
import { eventList } from "./pages/events.tsx";
import { exportAudit, exportDeliveries, exportFailedAttempts } from "./pages/export/download.ts";
import { find } from "./pages/find.tsx";
import { revokeKeyPage, rotateKeyPage } from "./pages/keys/change.tsx";
import { createKeyPage } from "./pages/keys/create.tsx";
import { keyListPage } from "./pages/keys/list.tsx";
import { livePage } from "./pages/live.tsx";
import { forgetOutbox, outboxesPage, registerType } from "./pages/outboxes.tsx";
import { overview } from "./pages/overview.tsx";
import { portalRows } from "./pages/portal/entry.tsx";
import { replayForm, runReplay } from "./pages/replay.tsx";
import { replayProgress } from "./pages/replay_progress.tsx";
import { scopesPage } from "./pages/scopes.tsx";
import { exportEvents } from "./pages/search/results.ts";
import { signInRows, signOutRows } from "./pages/sign_in.tsx";
import { firstPage, startPage } from "./pages/start.tsx";
import { createTenantPage } from "./pages/tenant/create.tsx";
import { deleteTenantPage, tenantDeletionPage } from "./pages/tenant/delete.tsx";
import { tenantSettingsPage } from "./pages/tenant/settings.tsx";
import { changeTransformation, transformationPage } from "./pages/transformation/page.tsx";
import { homeOf } from "./reach.ts";
import type { ConsoleRow, OpenRow } from "./table.ts";

/** The form of an event type: the largest schema and example, indented and URL-encoded. */
const MAX_TYPE_FORM_BYTES = 4 * MAX_BODY_BYTES;

export const openRows: readonly OpenRow[] = [
  ...assetRows,
  ...signInRows,
  ...portalRows,
  ...consentRows,
  alertLinkRow,
];

type Handler = ConsoleRow["handler"];
const get = (path: string, needs: ConsoleRow["needs"], handler: Handler): ConsoleRow => ({
  method: "GET",
  path: `/console${path}`,
  needs,
  handler,
});
const post = (path: string, needs: ConsoleRow["needs"], handler: Handler): ConsoleRow => ({
  method: "POST",
  path: `/console${path}`,
  needs,
  handler,
});

const ENDPOINT = "/endpoints/{webhook_id}";

export const consoleRows: readonly ConsoleRow[] = [
  get("", "session", (c) => firstPage(c, homeOf(c.visitor.key))),
  ...signOutRows,
  get("/help", "session", helpPage),
  ...alertRecipientRows,
  get("/scopes", "session", scopesPage),
  get("/find", "session", find),
  get("/dead-letters", "platform:ops", deadLetters),
  post("/dead-letters/redrive", "platform:ops", redriveAll),
  post("/dead-letters/{dead_letter_id}/redrive", "platform:ops", redrive),
  get("/outboxes", "platform:ops", outboxesPage),
  post("/outboxes/register", "platform:ops", registerType),
  post("/outboxes/forget", "platform:ops", forgetOutbox),
  ...[get, post].flatMap((row) => [
    row("/tenants/new", "tenants:manage", createTenantPage),
    row("/keys/{key_id}/rotate", "keys:manage", rotateKeyPage),
    row("/keys/{key_id}/revoke", "keys:manage", revokeKeyPage),
  ]),
  get("/tenant-deletions/{deleted_tenant_id}", "tenants:manage", tenantDeletionPage),
  get("/events/{event_id}", "events:read", eventPage),
  ...[get, post].flatMap((row) => [
    row("/events/{event_id}/erase", "erasure:manage", eraseEventPage),
    row("/{scope}/erase", "erasure:manage", eraseOwnerPage),
  ]),
  get("/{scope}/erasures/{payload_erasure_id}", "erasure:manage", erasurePage),

  get(ENDPOINT, "webhooks:read", endpointPage),
  get(`${ENDPOINT}/activity`, "webhooks:read", endpointActivity),
  get(`${ENDPOINT}/edit`, "webhooks:manage", editEndpoint),
  post(`${ENDPOINT}/edit`, "webhooks:manage", editEndpoint),
  post(`${ENDPOINT}/enable`, "webhooks:manage", (c) => setEnabled(c, true)),
  post(`${ENDPOINT}/disable`, "webhooks:manage", (c) => setEnabled(c, false)),
  post(`${ENDPOINT}/pause`, "webhooks:manage", (c) => setPaused(c, true)),
  post(`${ENDPOINT}/resume`, "webhooks:manage", (c) => setPaused(c, false)),
  post(`${ENDPOINT}/verify`, "webhooks:manage", verifyEndpoint),
  post(`${ENDPOINT}/retry-now`, "webhooks:manage", retryEndpoint),
  post(`${ENDPOINT}/send-now`, "webhooks:manage", sendNow),
  get(`${ENDPOINT}/recover`, "webhooks:manage", (c) => choicePage(c, "recover")),
  post(`${ENDPOINT}/recover`, "webhooks:manage", (c) => runChoice(c, "recover")),
  post(`${ENDPOINT}/recoveries/{recovery_id}`, "webhooks:manage", changeRecovery),
  post(`${ENDPOINT}/skip`, "webhooks:manage", (c) => decide(c, "skip")),
  post(`${ENDPOINT}/send-again`, "webhooks:manage", (c) => decide(c, "replay")),
  get(`${ENDPOINT}/cancel`, "webhooks:manage", (c) => choicePage(c, "cancel")),
  post(`${ENDPOINT}/cancel`, "webhooks:manage", (c) => runChoice(c, "cancel")),
  get(`${ENDPOINT}/settings`, "webhooks:read", settingsPage),
  get(`${ENDPOINT}/authentication`, "webhooks:read", (c) => authenticationPage(c)),
  post(`${ENDPOINT}/authentication`, "webhooks:manage", saveAuthentication),
  get(`${ENDPOINT}/transformation`, "webhooks:read", transformationPage),
  post(`${ENDPOINT}/transformation`, "webhooks:manage", changeTransformation),
  post(`${ENDPOINT}/test`, "webhooks:manage", sendTest),
  post(`${ENDPOINT}/reveal`, "webhooks:manage", reveal),
  post(`${ENDPOINT}/rotate-secret`, "webhooks:manage", rotate),
  post(`${ENDPOINT}/delete`, "webhooks:manage", removeEndpoint),
  get(`${ENDPOINT}/replay`, "webhooks:manage", replayForm),
  post(`${ENDPOINT}/replay`, "webhooks:manage", runReplay),
  get(`${ENDPOINT}/replays/{run}`, "webhooks:read", replayProgress),
  get(`${ENDPOINT}/deliveries`, "webhooks:read", deliveriesPage),
  get(`${ENDPOINT}/deliveries/export`, "webhooks:read", exportDeliveries),
  get(`${ENDPOINT}/deliveries/{delivery_id}`, "webhooks:read", deliveryPage),
  post(`${ENDPOINT}/deliveries/{delivery_id}/redeliver`, "webhooks:manage", redeliver),

  get("/{scope}", "webhooks:read", overview),
  get("/{scope}/activity", "webhooks:read", placeActivity),
  post("/{scope}/retry-now", "webhooks:manage", retryIncident),
  get("/{scope}/start", "webhooks:manage", startPage),
  post("/{scope}/start", "webhooks:manage", startPage),
  get("/{scope}/endpoints", "webhooks:read", endpointList),
  get("/{scope}/endpoints/new", "webhooks:manage", newEndpoint),
  post("/{scope}/endpoints/new", "webhooks:manage", newEndpoint),
  ...INTEGRATIONS.flatMap((name) =>
    [get, post].map((row) =>
      row(`/{scope}/endpoints/new/${name}`, "webhooks:manage", (c) => addChat(c, name))
    )
  ),
  get("/{scope}/attempts", "webhooks:read", attemptsPage),
  get("/{scope}/attempts/export", "webhooks:read", exportFailedAttempts),
  get("/{scope}/events", "events:read", eventList),
  get("/{scope}/events/export", "events:read", exportEvents),
  get("/{scope}/live", "events:read", livePage),
  get("/{scope}/catalogue", "events:read", cataloguePage),
  get("/{scope}/catalogue/{name}", "events:read", typePage),
  post("/{scope}/catalogue/{name}", "events:read", changeType),
  ...[get, post].flatMap((row) => [
    row("/{scope}/event-types/new", "events:write", createTypePage),
    row("/{scope}/event-types/edit/{name}", "events:write", editTypePage),
  ]).map((row) => ({ ...row, maxFormBytes: MAX_TYPE_FORM_BYTES })),
  get("/{scope}/event-types/delete/{name}", "events:write", deleteTypePage),
  get("/{scope}/keys", "keys:manage", keyListPage),
  get("/{scope}/keys/new", "keys:manage", createKeyPage),
  post("/{scope}/keys/new", "keys:manage", createKeyPage),
  get("/{scope}/audit", "audit:read", auditPage),
  get("/{scope}/audit/export", "audit:read", exportAudit),
  get("/{scope}/settings", "tenants:manage", tenantSettingsPage),
  post("/{scope}/settings", "tenants:manage", tenantSettingsPage),
  get("/{scope}/delete", "tenants:manage", deleteTenantPage),
  post("/{scope}/delete", "tenants:manage", deleteTenantPage),
  get("/{scope}/branding", "webhooks:manage", brandingPage),
  post("/{scope}/branding", "webhooks:manage", brandingPage),
  get("/{scope}/access", "webhooks:manage", accessPage),
  post("/{scope}/access", "webhooks:manage", accessPage),
];
