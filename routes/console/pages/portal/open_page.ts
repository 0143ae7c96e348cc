/**
 * Opens the page that an application keeps in its own URL (`clients/embed.js`). Anybody can write such a URL, so the value
 * can only name a page of this portal. Any other value opens the first page.
 *
 *   /console/p/3fa9c1d27b/open?page=/events?status=failed  →  /console/p/3fa9c1d27b/ten_…/events?status=failed
 */
import { homeOf } from "../../reach.ts";
import { type ConsoleRow, get, patternOf, redirect } from "../../table.ts";

const SECTION =
  /^\/(activity|attempts|email-alerts|endpoints|event-types|events|find|help|verify)(?=[/?#]|$)/;

export function openPageRow(rows: readonly ConsoleRow[]): ConsoleRow {
  const pages = rows.filter(({ method, path }) => method === "GET" && !path.endsWith("/export")).map((
    { path },
  ) => patternOf(path));
  return get("/open", "session", ({ query, url, visitor }) => {
    const given = query.get("page") ?? "", home = `/console/${homeOf(visitor.key)}`;
    const asked = new URL(SECTION.test(given) ? given : "/", url);
    // Parsing has resolved `..`, so the section is tested again.
    const path = SECTION.test(asked.pathname) &&
      [home, "/console"].map((start) => start + asked.pathname).find((one) =>
        pages.some((page) => page.test(one))
      );
    // A link must not claim that something was saved.
    if (asked.searchParams.has("done")) asked.searchParams.delete("done");
    return redirect(path ? path + asked.search + asked.hash : `${home}/endpoints`);
  });
}
