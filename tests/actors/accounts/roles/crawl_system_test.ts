/** Pages offer a role exactly those of an admin's links and forms that the role may use, and none ends in 403. */
import assert from "node:assert/strict";
import { consoleRows } from "../../../../routes/console/rows.ts";
import { patternOf } from "../../../../routes/console/table.ts";
import { formOf } from "../../../routes/console/management/support.ts";
import { ORIGIN, type Visitor } from "../../../routes/console/support.ts";
import { type World, world } from "../../../support/world.ts";
import { troubledSite } from "./scene.ts";
import { ENTRANCES, isAllowed, nameOf } from "./support.ts";

const PATTERNS = consoleRows.map((row) => ({
  ...row,
  pattern: patternOf(row.path),
}));

function routeOf(method: string, { pathname }: URL): string | undefined {
  const row = PATTERNS.find((one) => one.method === method && one.pattern.test(pathname));
  return row && nameOf(row);
}

/** Pages of one kind are opened once. Each endpoint's own page and its code are kinds of their own. */
function kindOf({ pathname, search, searchParams }: URL): string {
  if (search === "" && /(whk|evt)_\w+(\/settings\/transformation)?$/.test(pathname)) return pathname;
  return pathname.replace(/_\w{26,}|view\/(?!order).*/g, "") +
    (searchParams.get("view") ?? searchParams.has("event"));
}

interface Crawl {
  /** The routes that each page links or posts to. */
  offers: Map<string, Set<string>>;
  /** The fields of each form, by its action. */
  forms: Map<string, Record<string, string>>;
}

async function crawl(w: World, visitor: Visitor, starts: string[]): Promise<Crawl> {
  const found: Crawl = { offers: new Map(), forms: new Map() };
  const queue = new Map(starts.map((path) => new URL(path, ORIGIN)).map((url) => [kindOf(url), url]));
  for (const url of queue.values()) {
    // Roles reach pages in different orders, and the navigation follows the dashboard that was opened last.
    visitor.cookies.delete("pm_scope");
    visitor.cookies.delete("__Host-pm_scope");
    const path = url.pathname + url.search, got = await w.done(visitor.get(path)), offers = new Set<string>();
    assert.ok(got.status < 400, `${path} responds ${got.status}`);
    const resolve = (link: string): URL => new URL(link.replaceAll("&amp;", "&"), url);
    const links = got.location
      ? [got.location]
      : Array.from(got.text.matchAll(/<a [^>]*?href="([^"]+)"/g), ([, to]) => to!);
    for (const link of links.map(resolve).filter(({ pathname }) => pathname.startsWith("/console"))) {
      if (!queue.has(kindOf(link))) queue.set(kindOf(link), link);
      offers.add(routeOf("GET", link) ?? "");
    }
    for (const [text] of got.text.matchAll(/<form [^>]*method="post".*?<\/form>/gs)) {
      if (!/<button [^>]*type="submit"/.test(text)) continue;
      const { action, fields } = formOf({ ...got, text }), target = resolve(action);
      offers.add(routeOf("POST", target)!);
      found.forms.set(target.pathname, fields);
    }
    offers.add(routeOf("GET", url) ?? ""); // An open page needs no link to itself.
    offers.delete("");
    found.offers.set(path, offers);
  }
  return found;
}

/** The scene must bring these up, or the crawl proves little. */
const ACTIONS = [
  "enable",
  "pause",
  "resume",
  "verify",
  "skip",
  "test",
  "reveal",
  "{event_id}/resend",
  "{recovery_id}",
  "remove",
];

// A key with a role gets the same pages as a person.
for (const entrance of ["person", "portal"] as const) {
  const enter = ENTRANCES[entrance];
  Deno.test(`roles: pages offer all that a role may do, and nothing else, by ${entrance}`, () =>
    world(async (w) => {
      const { api, tenant, endpoints } = await troubledSite(w);
      const starts = ["/console", ...endpoints.map((id) => `/console/endpoints/${id}`)];
      const admin = await crawl(w, await enter(api, "admin", tenant), starts), wrong = new Set<string>();
      const all = [...admin.offers.values()].flatMap((offers) => [...offers]);
      assert.deepEqual(
        ACTIONS.filter((action) => !all.some((name) => name.startsWith("POST") && name.endsWith(action))),
        [],
      );
      for (const role of ["viewer", "support"] as const) {
        const visitor = await enter(api, role, tenant), { offers, forms } = await crawl(w, visitor, starts);
        for (const [page, offered] of offers) {
          for (const name of offered.union(admin.offers.get(page) ?? new Set<string>())) {
            if (isAllowed(role, name) === offered.has(name)) continue;
            wrong.add(`${page} ${offered.has(name) ? "offers" : "hides from"} ${role}: ${name}`);
          }
        }
        forms.delete("/console/sign-out");
        for (const [action, fields] of forms) {
          const { status } = await w.done(visitor.post(action, fields));
          // An earlier form may have changed the endpoint's state.
          if (status >= 400 && status !== 409) wrong.add(`${action} responds ${status} to ${role}`);
        }
      }
      assert.deepEqual([...wrong], []);
    }));
}
