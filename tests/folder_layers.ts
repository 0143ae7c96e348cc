/** The folders of two areas, from the inside out. Each imports only from those before it, types included. */
const layersOf = (area: string, folders: string[]): [name: string, files: RegExp][] => [
  ...folders.map((folder): [string, RegExp] => [`${area}/${folder}`, new RegExp(`^${area}/${folder}/`)]),
  [area, new RegExp(`^${area}/[^/]+$`)],
];

export const DELIVERY_LAYERS = layersOf("actors/delivery", [
  "model", // the types that all others share
  "endpoints", // directory, secrets, health
  "attempts", // what is stored of an attempt, and when the next one is due
  "degradation", // finds degraded endpoints
  "matching", // which endpoints receive an event
  "transform", // an endpoint's own code
  "scheduling", // when work runs
  "order", // an owner's events, one after the other
  "pipeline", // hand-off, fan-out, deliver, record
  "catch_up", // early retries after an outage
  "listeners", // long polling
  "stats", // the backlog, hourly counts, charts
  "delays", // finds endpoints whose events wait too long
  "history", // lists, counts and traces of past events and attempts
  "resend", // sends past events again, and redrives dead letters
  "cancel", // ends waiting deliveries
  "trials", // test deliveries, challenges, dry runs
  "repair", // of dropped deliveries
  "erasure", // of payloads, on request
  "retention", // deletes old rows
]);

export const ACCOUNTS_LAYERS = layersOf("actors/accounts", [
  "model", // what a key reaches and may do, and other pure rules
  "tenants", // tenants, partners, policies, imports
  "sources", // URLs that receive a provider's webhooks
  "subscriptions", // checks of event types and filters
  "endpoints", // their settings, and what a portal may change
  "payload_versions", // the list of versions, and their usage
  "keys", // API keys, roles, people
  "portal", // links, grants, branding
  "sessions", // cookies and tokens
  "audit", // reads the audit log
  "secrets", // the master key and the pepper
  "deletion", // of a tenant
]);
