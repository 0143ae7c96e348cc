/** Reads Svix's lists to their end. Rows stay as they came; only their key is checked. */
import { type Json, segment } from "../../api.ts";
import { Refused } from "../../command.ts";
import type { SvixClient } from "./client.ts";

const PAGE_SIZE = 250;
/** A page may be empty before the end. So many in a row without a new row are a loop. */
const MAX_IDLE_PAGES = 20;

interface List {
  path: string;
  /** For messages. */
  what: string;
  key: "id" | "name";
  query?: Record<string, string>;
  /** Numbers keep their digits. */
  exact?: boolean;
}

export const listApplications = (svix: SvixClient): Promise<Json[]> =>
  readList(svix, { path: "/app", what: "the applications", key: "id" });

export const listEventTypes = (svix: SvixClient): Promise<Json[]> =>
  readList(svix, {
    path: "/event-type",
    what: "the event types",
    key: "name",
    query: { archive_status: "all", include_archived: "true", with_content: "true" },
    exact: true,
  });

/** Null if the application was deleted. */
export async function listEndpoints(svix: SvixClient, appId: string): Promise<Json[] | null> {
  try {
    return await readList(svix, {
      path: `/app/${segment(appId)}/endpoint`,
      what: "the endpoints",
      key: "id",
    });
  } catch (error) {
    if (error instanceof Refused && error.details === "not_found") return null;
    throw error;
  }
}

/** @throws Refused rather than return a part, whose missing rows would count as deleted */
export async function readList(svix: SvixClient, list: List): Promise<Json[]> {
  const { path, what, key } = list, rows = new Map<string, Json>(), iterators = new Set<string>();
  const query = new URLSearchParams({ limit: String(PAGE_SIZE), order: "ascending", ...list.query });
  for (let idlePages = 0;;) {
    const response = await svix.get(`${path}?${query}`, list.exact), page = response.body;
    const isPage = response.status === 200 && Array.isArray(page?.data) && typeof page.done === "boolean" &&
      page.data.every((row: Json) => typeof row?.[key] === "string");
    if (!isPage) {
      const { code, message, fix } = svix.unexpected(response, what);
      throw new Refused(code, message, fix, response.status === 404 && page ? "not_found" : undefined);
    }
    const before = rows.size;
    for (const row of page.data) rows.set(row[key], row);
    if (page.done) return [...rows.values()];
    idlePages = rows.size === before ? idlePages + 1 : 0;
    const iterator: unknown = page.iterator ?? page.data.at(-1)?.[key];
    if (typeof iterator !== "string" || iterators.has(iterator) || idlePages >= MAX_IDLE_PAGES) {
      throw new Refused(
        "svix_response",
        `Cannot read ${what} from ${svix.origin}: the list never ends, since its pages repeat.`,
        "Check that no proxy in front of Svix drops the query or caches responses.",
      );
    }
    iterators.add(iterator);
    query.set("iterator", iterator);
  }
}
