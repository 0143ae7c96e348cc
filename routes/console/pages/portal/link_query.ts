/**
 * What an application may add to a portal link, under the names that svix-react uses. Other names, and values that
 * are not understood, are ignored.
 *
 *   /console/portal?token=…&darkMode=true&primaryColor=0f766e&next=/endpoints
 */
import { ulidOfSvixId } from "../../../../lib/svix/ids.ts";
import type { Appearance, SessionRow } from "../../../../lib/store/rows/console.ts";

const NAMES = [
  "token",
  "darkMode",
  "primaryColor",
  "primaryColorLight",
  "primaryColorDark",
  "next",
  "abroad",
  "again",
];
const MAX_VALUE_CHARS = 300;

/** The known names, each with its last value. A second `?` counts as `&`, for code that appends its own query. */
export function linkQuery({ search }: URL): URLSearchParams {
  const given = new URLSearchParams(search.replaceAll("?", "&")), known = new URLSearchParams();
  for (const name of NAMES) {
    const value = given.getAll(name).at(-1);
    if (value !== undefined) known.set(name, value.slice(0, MAX_VALUE_CHARS));
  }
  return known;
}

export function appearanceOf(query: URLSearchParams): Appearance | undefined {
  const mode = query.get("darkMode"), scheme = mode === "true" ? "dark" : mode === "false" ? "light" : null;
  const given = query.get(scheme === "dark" ? "primaryColorDark" : "primaryColorLight") ??
    query.get("primaryColor");
  const digits = /^#?([0-9a-f]{6})$/.exec(given?.toLowerCase() ?? "")?.[1];
  if (scheme === null && digits === undefined) return undefined;
  return { ...scheme && { scheme }, ...digits && { color: `#${digits}` } };
}

/** Our pages by the paths of Svix's portal. */
const PAGES = new Map([["messages", "events"], ["event-types", "event-types"], ["activity", "events"]]);

/** Where a session begins. */
export function firstPageOf(
  { tenant_id, permissions }: NonNullable<SessionRow["portal"]>,
  next: string | null,
): string {
  const [, section = "", item = ""] = (next ?? "").split("/"), home = `/console/${tenant_id}`;
  if (section === "endpoints") {
    if (item === "new" && permissions.includes("webhooks:manage")) return `${home}/endpoints/new`;
    const endpoint = ulidOfSvixId("ep", item);
    if (endpoint !== null) return `/console/endpoints/whk_${endpoint}`;
  }
  if (section === "messages" && ulidOfSvixId("msg", item) !== null) return `/console/events/${item}`;
  return `${home}/${PAGES.get(section) ?? "endpoints"}`;
}
