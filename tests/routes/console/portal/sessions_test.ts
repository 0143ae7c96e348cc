/** One browser holds the operator's session and several portals at once. */
import assert from "node:assert/strict";
import { PORTAL_SESSION_MS, redeemPortalLink } from "../../../../actors/accounts/portal/portal.ts";
import { MAX_PORTALS } from "../../../../routes/console/session/visitor.ts";
import { type Api, withApi, world } from "../../api/support.ts";
import { Visitor } from "../support.ts";
import { link } from "./support.ts";

/** A browser that sees URLs as they are. `open` enters a new portal, and returns its first page's path. */
async function setUp(api: Api) {
  const { platform, lone: a, p: { tenant: b } } = await world(api);
  const browser = Object.assign(new Visitor(api), { hidesMount: false });
  const open = async (tenant: string, mode = "manage"): Promise<string> =>
    (await browser.enter((await link(api, platform, tenant, { mode })).url)).location!;
  const statuses = (...paths: string[]): Promise<number[]> =>
    Promise.all(paths.map(async (path) => (await browser.get(path)).status));
  return { platform, a, b, browser, open, statuses };
}

const mountOf = (path: string): string => path.split("/ten_")[0]!;

Deno.test(
  "portal sessions: the operator and each portal keep their own rights, and sign out alone",
  withApi(async (api) => {
    const { platform, a, b, browser, open, statuses } = await setUp(api), operator = "/console/platform";
    await browser.signIn(platform);
    const first = await open(a), second = await open(b), reader = await open(a, "read");
    assert.deepEqual(await statuses(operator, first, second, reader), [200, 200, 200, 200]);
    assert.deepEqual(await statuses(`${first}/new`, `${reader}/new`), [200, 403]);
    assert.deepEqual(await statuses(first.replace(a, b), `${mountOf(first)}/platform/events`), [404, 404]);

    const links = (await browser.get(first)).text.match(/(?<==")\/console(?!\/assets)[^"]*/g)!;
    assert.deepEqual(links.filter((path) => !path.startsWith(mountOf(first))), []);
    assert.equal((await browser.post(`${mountOf(second)}/sign-out`)).status, 403, "another session's form");
    await browser.get(first);
    await browser.post(`${mountOf(first)}/sign-out`);
    assert.deepEqual(await statuses(operator, first, second, reader), [200, 303, 200, 200]);
    assert.deepEqual(
      await statuses((await browser.get(first)).location!),
      [403],
      "it leads to no other portal",
    );
  }),
);

Deno.test(
  "portal sessions: a plain URL leads into the open portal of its tenant, or to the sign-in",
  withApi(async (api) => {
    const { a, b, browser, open } = await setUp(api), first = await open(a), second = await open(b);
    const target = async (path: string): Promise<string> => (await browser.get(path)).location!;
    assert.equal(await target(`/console/${a}/endpoints?q=x`), `${first}?q=x`);
    assert.equal(await target("/console"), mountOf(second));
    assert.match(await target("/console/platform"), /^\/console\/sign-in/);
    api.now += PORTAL_SESSION_MS;
    assert.equal(await target("/console"), "/console/sign-in");
  }),
);

Deno.test(
  "portal sessions: cookies do not pile up, and one portal's reloads close no other tenant's",
  withApi(async (api) => {
    const { a, b, browser, open, statuses } = await setUp(api), other = await open(b), pages: string[] = [];
    const count = (): number => [...browser.cookies.keys()].filter((name) => name.includes("portal")).length;
    for (let i = 0; i < MAX_PORTALS + 3; i++, api.now++) pages.push(await open(a));
    assert.equal(count(), MAX_PORTALS);
    assert.deepEqual(await statuses(other, pages[0]!, ...pages.slice(-2)), [200, 303, 200, 200]);
    api.now += PORTAL_SESSION_MS;
    await open(a);
    assert.equal(count(), 1);
  }),
);

Deno.test(
  "portal sessions: one from release 0.11.0 works under its old cookie and plain URLs",
  withApi(async (api) => {
    const { platform, a, b, browser, open, statuses } = await setUp(api), page = `/console/${a}/endpoints`;
    const token = new URL((await link(api, platform, a)).url).searchParams.get("token")!;
    browser.cookies.set("pm_session", (await redeemPortalLink(api.services, token))!.sessionToken);
    assert.deepEqual(await statuses(await open(b), page), [200, 200]);
    await browser.get(page);
    await browser.post("/console/sign-out");
    assert.equal((await browser.get(page)).location, "/console/portal");
  }),
);
