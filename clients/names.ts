/**
 * What the client libraries call a route. In comes its row, out goes `webhooks.rotateSecret` for
 * `POST /v1/webhooks/{webhook_id}/rotate-secret`. Python writes the same names with underscores.
 */
export interface ClientName {
  /** The routes about mail have a part of their own: `hooks.mail.domains`. */
  mail: boolean;
  group: string;
  method: string;
}

/** Names that no rule makes as a person would guess them. */
const NAMES: Readonly<Record<string, [group: string, method: string]>> = {
  "GET /v1/tenant-deletions/{deleted_tenant_id}": ["tenants", "getDeletion"],
  "POST /v1/webhooks": ["webhooks", "createForAll"],
  "GET /v1/webhooks": ["webhooks", "listForAll"],
  "POST /v1/webhooks/{webhook_id}/cancellations": ["webhooks", "cancel"],
  "GET /v1/webhooks/{webhook_id}/resends/{resend_id}": ["webhooks", "getResend"],
  "PUT /v1/tenants/{tenant_id}/event-types/{name}": ["eventTypes", "putForTenant"],
  "PATCH /v1/tenants/{tenant_id}/event-types/{name}": ["eventTypes", "updateForTenant"],
  "GET /v1/tenants/{tenant_id}/event-types/{name}": ["eventTypes", "getForTenant"],
  "DELETE /v1/tenants/{tenant_id}/event-types/{name}": ["eventTypes", "deleteForTenant"],
  "GET /v1/tenants/{tenant_id}/event-types": ["eventTypes", "listForTenant"],
  "GET /v1/webhooks/{webhook_id}/transformation": ["transformations", "get"],
  "PUT /v1/webhooks/{webhook_id}/transformation": ["transformations", "put"],
  "DELETE /v1/webhooks/{webhook_id}/transformation": ["transformations", "delete"],
  "POST /v1/webhooks/{webhook_id}/transformation/try": ["transformations", "tryOut"],
  "GET /v1/tenants/{tenant_id}/alert-recipients": ["alertRecipients", "listForTenant"],
  "POST /v1/tenants/{tenant_id}/alert-recipients": ["alertRecipients", "createForTenant"],
  "POST /v1/tenants/{tenant_id}/alert-recipients/{recipient_id}/resend": [
    "alertRecipients",
    "resendForTenant",
  ],
  "DELETE /v1/tenants/{tenant_id}/alert-recipients/{recipient_id}": ["alertRecipients", "deleteForTenant"],
  "DELETE /v1/events/{event_id}/payload": ["events", "erasePayload"],
  "POST /v1/tenants/{tenant_id}/payload-erasures": ["owners", "erasePayloads"],
  "GET /v1/tenants/{tenant_id}/payload-erasures/{payload_erasure_id}": ["owners", "getErasure"],
  "POST /v1/events/batch": ["events", "createBatch"],
  "POST /v1/tenants/{tenant_id}/owners/{key}/events": ["owners", "send"],
  "POST /v1/tenants/{tenant_id}/owners/{key}/events/batch": ["owners", "sendBatch"],
  "GET /v1/events": ["events", "search"],
  "GET /v1/portal-options": ["portalOptions", "get"],
  "GET /v1/tenants/{tenant_id}/sources": ["sources", "listForTenant"],
  "GET /v1/payload-versions": ["payloadVersions", "get"],
  "GET /v1/events/{event_id}/versions/{payload_version}": ["events", "getVersion"],
  "GET /v1/status": ["webhooks", "status"],
  "GET /v1/usage": ["usage", "list"],
  "GET /v1/listen": ["events", "listen"],
  "POST /v1/platform/doctor": ["doctor", "run"],
  "GET /v1/platform/dlq": ["deadLetters", "list"],
  "POST /v1/platform/dlq/{dead_letter_id}/discard": ["deadLetters", "discard"],
  "POST /v1/platform/dlq/{dead_letter_id}/redrive": ["deadLetters", "redrive"],
  "POST /v1/identities/{identity_id}/events": ["identities", "createEvent"],
  "POST /v1/identities/{identity_id}/messages/{message_id}/outcomes": ["messages", "addOutcome"],
  "POST /v1/domains/{domain_id}/checks": ["domains", "check"],
  "GET /v1/exports/{export_id}/events": ["exports", "listEvents"],
};

const MAIL = new Set(
  ("addresses domains erasureRequests exports identities messages notificationPreferences notifications " +
    "suppressions").split(" "),
);

const OF_ONE: Readonly<Record<string, string>> = {
  GET: "get",
  PUT: "put",
  PATCH: "update",
  DELETE: "delete",
};

export function clientName({ method, path }: { method: string; path: string }): ClientName {
  const [group, name] = NAMES[`${method} ${path}`] ?? ruledName(method, path);
  return { mail: MAIL.has(group), group, method: name };
}

/** A collection is a plural: it is listed, and gets new things. Another last word is an act on the thing before it. */
function ruledName(method: string, path: string): [group: string, method: string] {
  const parts = path.replace("/v1/", "").split("/"), last = parts.at(-1)!;
  const words = parts.filter((part) => !part.startsWith("{")).map(camelCase), word = words.at(-1)!;
  if (/[^s]s$/.test(last)) {
    if (method === "GET") return [word, "list"];
    if (method === "POST") return [word, "create"];
  }
  const isAct = method === "POST" || method === "GET";
  if (!last.startsWith("{") && words.length > 1 && isAct) return [words.at(-2)!, word];
  return [word, OF_ONE[method] ?? "create"];
}

/** `event-types` → `eventTypes` */
const camelCase = (text: string): string => text.replace(/-([a-z])/g, (_, letter) => letter.toUpperCase());

/** `eventTypes` → `event_types` */
export const snakeCase = (text: string): string =>
  text.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

/** The libraries have a method for each route under `/v1` except those of `relay`, `config` and `import`, and exports, for which they iterate over the list. */
export const hasClientMethod = (
  { path, spec }: { path: string; spec: { responses: Record<string, { content?: object }> } },
): boolean =>
  /^\/v1\/(?!relay\/|config\b|import-records$)/.test(path) &&
  !("text/csv" in (spec.responses[200]?.content ?? {}));
