/** The console in this process, beside a real identity provider. */
import assert from "node:assert/strict";
import { type Api, withApi } from "../../routes/api/support.ts";
import { type Got, ORIGIN, Visitor } from "../../routes/console/support.ts";
import { configureSso } from "./person.ts";
import { startProvider, type TestProvider } from "./provider.ts";

export const START = "/console/sign-in/sso", DISCOVERY = "/.well-known/openid-configuration";

export interface Site {
  api: Api;
  idp: TestProvider;
  browser: Visitor;
  /** Goes as far as the provider's redirect. @returns the callback's path and query */
  begin(login: string, next?: string): Promise<string>;
  signIn(login: string, next?: string): Promise<Got>;
  /** The role that the browser's pages show, or null if it is not signed in. */
  role(): Promise<string | null>;
  rows(): Promise<unknown[]>;
}

export function ssoTest(name: string, body: (site: Site) => Promise<void>): void {
  Deno.test(
    `sso: ${name}`,
    withApi(async (api) => {
      await using idp = await startProvider(ORIGIN);
      configureSso(api, idp.env);
      const browser = new Visitor(api);
      const begin = async (login: string, next = "/console") => {
        const { location, text } = await browser.get(`${START}?${new URLSearchParams({ next })}`);
        assert.ok(location !== null, text);
        return await idp.logIn(location, login);
      };
      await body({
        api,
        idp,
        browser,
        begin,
        signIn: async (login, next) => browser.get(await begin(login, next)),
        role: () => roleShown(browser),
        rows: () => Array.fromAsync(api.kv.list({ prefix: [] })),
      });
    }),
  );
}

export async function roleShown(browser: Visitor): Promise<string | null> {
  const { location, text } = await browser.get("/console/tenants");
  return location?.startsWith("/console/sign-in") ? null : /class="account[^]*?<small>(.*?)</.exec(text)![1]!;
}

/** Asserts a page that names the cause, and gives no session. */
export function refusedWith({ status, text, headers }: Got, expected: number, cause: RegExp): void {
  assert.match(text.replaceAll("&quot;", '"').replaceAll("&#39;", "'"), cause);
  assert.equal(status, expected);
  assert.doesNotMatch(headers.get("set-cookie") ?? "", /pm_session/);
}
