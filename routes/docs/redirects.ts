/** Former URLs of the manual's pages. The messages, alerts and packages of earlier releases still link to them. */

/** Earlier releases served every page at `/docs/guides/NAME`. These pages then moved, to this place below `/docs/`. */
const MOVED: ReadonlyMap<string, string> = new Map([
  ["audit", "operate/audit"],
  ["changelog", "reference/changelog"],
  ["clocks", "operate/clocks"],
  ["command", "operate/command"],
  ["concepts", "start/concepts"],
  ["concurrency", "reference/concurrency"],
  ["config", "operate/config"],
  ["conformance", "reference/guarantees"],
  ["connections", "reference/connections"],
  ["console", "operate/console"],
  ["damage", "operate/damage"],
  ["deno-deploy", "operate/deno-deploy"],
  ["deploy", "operate/deploy"],
  ["deploy-deno", "operate/deploy-deno"],
  ["event-schemas", "reference/event-types"],
  ["export", "operate/export"],
  ["guarantees", "reference/guarantees"],
  ["health", "operate/health"],
  ["lifecycle", "reference/operations"],
  ["limits", "reference/limits"],
  ["logs", "operate/logs"],
  ["mail", "reference/mail"],
  ["monitoring", "operate/monitoring"],
  ["move-store", "operate/move-store"],
  ["operate", "operate/backups"],
  ["outages", "operate/outages"],
  ["performance", "reference/performance"],
  ["postgres-hosting", "operate/postgres-hosting"],
  ["postgres-relay", "operate/postgres-relay"],
  ["postgres-store", "operate/postgres-store"],
  ["postgres-urls", "reference/postgres-urls"],
  ["postgres-views", "reference/postgres-views"],
  ["production", "start/production"],
  ["reverse-proxy", "operate/reverse-proxy"],
  ["scale", "operate/scale"],
  ["search", "operate/search"],
  ["secrets", "operate/secrets"],
  ["secure", "operate/secure"],
  ["settings", "reference/settings"],
  ["start-deno", "start/quick-start"],
  ["start-node", "start/quick-start"],
  ["start-python", "start/quick-start"],
  ["svix-api", "reference/svix-api"],
  ["svix-deliveries", "reference/svix-differences"],
  ["team", "operate/team"],
  ["troubleshoot", "operate/troubleshoot"],
  ["upgrade", "operate/upgrade"],
  ["workers", "operate/workers"],
]);

/** Pages that became a section of another page, by their last place below `/docs/`. */
const JOINED: ReadonlyMap<string, string> = new Map([
  ["guides/generated-clients", "guides/clients#generate-a-client"],
  ["guides/rejected-events", "operate/troubleshoot#an-event-was-rejected"],
  ["guides/type-files", "guides/event-types#keep-types-in-a-file"],
  ["guides/usage", "guides/tenants#usage-and-billing"],
  ["operate/clocks", "operate/troubleshoot#when-a-clock-is-wrong"],
  ["operate/export", "operate/search#export-to-csv-or-json-lines"],
  ["operate/logs", "operate/monitoring#logs"],
]);

/** The folders below `/docs/` that pages have left, each with its route's parameter, which the log shows. */
export const FORMER_FOLDERS: Readonly<Record<string, string>> = { guides: "guide", operate: "runbook" };

/** @param name the end of a former URL, with `.md` if it asks for Markdown. @returns null if the page has not moved */
export function movedPathOf(folder: string, name: string): string | null {
  const bare = name.replace(/\.md$/, ""), former = `${folder}/${bare}`;
  const moved = (folder === "guides" ? MOVED.get(bare) : undefined) ?? former;
  const place = JOINED.get(moved) ?? moved;
  if (place === former) return null;
  return bare === name ? `/docs/${place}` : `/docs/${place.split("#")[0]}.md`;
}
