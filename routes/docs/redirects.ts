/** Earlier releases served every page at `/docs/guides/NAME`. Their messages, alerts and packages still link there. */

/** Today's place below `/docs/` by the former name, for each page that is no longer at its former URL. */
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
  ["start-deno", "start/deno"],
  ["start-node", "start/node"],
  ["start-python", "start/python"],
  ["svix-api", "reference/svix-api"],
  ["svix-deliveries", "reference/svix-differences"],
  ["team", "operate/team"],
  ["troubleshoot", "operate/troubleshoot"],
  ["upgrade", "operate/upgrade"],
  ["workers", "operate/workers"],
]);

/** @param name the end of a former URL, with `.md` if it asks for Markdown. @returns null if the page has not moved */
export function movedPathOf(name: string): string | null {
  const bare = name.replace(/\.md$/, ""), place = MOVED.get(bare);
  return place === undefined ? null : `/docs/${place}${name.slice(bare.length)}`;
}
