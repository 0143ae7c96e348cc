/** Tenants whose receivers fail, and what an operator reads of them. */
import { siteOf } from "../accounts/deletion/support.ts";
import { signedIn } from "../../routes/console/support.ts";

export const DOWN = "https://down.example.com/in";

/** A new tenant whose endpoints have each failed five events. */
export async function failingTenant(
  w,
  { url = DOWN, endpoints = 1, partner = null, status = 502, ...settings } = {},
) {
  const tenant = await w.tenant(partner, { max_endpoints: endpoints, endpoint_events: false }), ids = [];
  const respond = (status) => ids.forEach((_, i) => w.net.at(`${url}/${tenant.id}/${i}`, status));
  while (ids.length < endpoints) {
    ids.push(
      (await w.endpoint(tenant, `${url}/${tenant.id}/${ids.length}`, {
        retry_schedule: [36_000],
        ...settings,
      })).id,
    );
  }
  respond(status);
  await w.done(w.append(tenant, 5));
  await w.advance(3_000);
  return { tenant, ids, id: ids[0], respond };
}

export async function operatorOf(w, isolate = w.first) {
  const site = await siteOf(w, isolate), get = (path, key?) => w.done(site.ok("GET", path, undefined, key));
  return {
    ...site,
    get,
    signIn: (key = site.token) => signedIn(site, key),
    /** The ids on all pages. */
    async listed(query, key?) {
      const ids = [];
      for (let cursor = ""; cursor !== null;) {
        const page = await get(
          `/v1/webhooks?include_tenants=true&${query}${cursor && `&cursor=${cursor}`}`,
          key,
        );
        ids.push(...page.data.map(({ id }) => id));
        cursor = page.next_cursor;
      }
      return ids;
    },
  };
}

/** The families of the store calls that `work` makes, and how many of the calls did not run beside another. */
export async function readsOf({ kv }, work) {
  const families = [];
  let roundTrips = 0;
  kv.beforeRead = ([family]) => {
    families.push(family);
    if (kv.busy <= 1) roundTrips++;
  };
  const before = kv.reads, result = await work();
  kv.beforeRead = null;
  return { result, families, roundTrips, calls: kv.reads - before };
}

export const rowsOf = (w, family) => Array.fromAsync(w.store.list({ prefix: [family] }));

/** The matches of `pattern` on a console page, and on those that follow it. */
export async function onAllPages(visitor, path, pattern) {
  const found = [];
  while (path !== undefined) {
    const { text } = await visitor.get(path);
    found.push(...Array.from(text.matchAll(pattern), ([, match]) => match));
    path = /rel="next" href="([^"]+)"/.exec(text)?.[1].replaceAll("&amp;", "&");
  }
  return found;
}

export const ENDPOINT_ROWS = /row-link clip" href="\/console\/endpoints\/(whk_\w+)"/g;
