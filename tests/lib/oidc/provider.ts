/** `oidc-provider` on loopback as the team's identity provider, with switches that make it misbehave. */
import { Buffer } from "node:buffer";
import { generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { once } from "node:events";
import http from "node:http";
import https from "node:https";
import type { AddressInfo } from "node:net";
import Provider from "oidc-provider";
import MemoryAdapter from "oidc-provider/lib/adapters/memory_adapter.js";
import type { Json } from "../../routes/api/support.ts";
import { Visitor } from "../../routes/console/support.ts";
import { within } from "../../support/within.ts";
import { SSO_ENV } from "./person.ts";

const newKey = (): KeyObject => generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
const KEY = newKey();
let other: KeyObject | undefined;
/** A key that the provider does not publish. RSA keys are slow to generate, so tests share it. */
export const otherKey = (): KeyObject => other ??= newKey();

const LOGIN_PAGE = '<link rel=icon href=data:,><form><input name="login"><button>Log in</button></form>';

const encode = (value: unknown) => Buffer.from(JSON.stringify(value)).toString("base64url");

/** The token with other claims or header fields, signed again. */
export function resigned(token: string, claims: Json, { key = KEY, header = {} as Json } = {}): string {
  const [head, body] = token.split(".", 2).map((part) =>
    JSON.parse(Buffer.from(part, "base64url").toString())
  );
  const signed = `${encode({ ...head, ...header })}.${encode({ ...body, ...claims })}`;
  return `${signed}.${
    header.alg === "none" ? "" : sign("sha256", Buffer.from(signed), key).toString("base64url")
  }`;
}

export async function startProvider(
  consoleUrl: string,
  { host = "127.0.0.1", tls = undefined as Json } = {},
) {
  const server = (tls ? https.createServer(tls) : http.createServer()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const issuer = `${tls ? "https" : "http"}://${host}:${(server.address() as AddressInfo).port}`;
  const idp = {
    issuer,
    env: { ...SSO_ENV, PM_OIDC_ISSUER: issuer },
    /** Claims by login. Without an entry, a login is in the group of its name. */
    accounts: {} as Record<string, Json>,
    /** The path of each request so far. */
    requests: [] as string[],
    /** By path: changes the provider's JSON response. */
    alter: {} as Record<string, (body: Json) => unknown>,
    /** By path: responds in the provider's place, unless it returns false. */
    intercept: {} as Record<
      string,
      (response: http.ServerResponse, request: http.IncomingMessage) => unknown
    >,
    /** Logs in as a browser would. @returns the path and query of the callback */
    async logIn(url: string, login: string): Promise<string> {
      const browser = new Visitor({
        fetch: (request) => within(request.url, fetch(request, { redirect: "manual" })),
      }, "");
      while (url.startsWith(issuer)) {
        const { location, text } = await browser.get(
          url.includes("/interaction/") ? `${url}?login=${login}` : url,
        );
        if (location === null) throw new Error(text);
        url = new URL(location, issuer).href;
      }
      return url.replace(consoleUrl, "");
    },
    async [Symbol.asyncDispose]() {
      if (!server.listening) return;
      server.closeAllConnections();
      await within("the provider stops", once(server.close(), "close"));
    },
  };
  const provider = new Provider(issuer, {
    clients: [{
      client_id: SSO_ENV.PM_OIDC_CLIENT_ID,
      client_secret: SSO_ENV.PM_OIDC_CLIENT_SECRET,
      redirect_uris: [`${consoleUrl}/console/sign-in/callback`],
    }],
    // The default store, without its warning at each start.
    adapter: class extends MemoryAdapter {},
    jwks: { keys: [KEY.export({ format: "jwk" })] },
    pkce: { required: () => true },
    claims: { email: ["email", "email_verified"], profile: ["name"], groups: ["groups"] },
    features: { devInteractions: { enabled: false } },
    ttl: {
      AccessToken: 600,
      AuthorizationCode: 600,
      Grant: 600,
      IdToken: 600,
      Interaction: 600,
      Session: 600,
    },
    findAccount: (_: unknown, sub: string) => ({
      accountId: sub,
      claims: () => ({
        sub,
        name: `Ada ${sub}`,
        email: `${sub}@example.com`,
        groups: [sub],
        ...idp.accounts[sub],
      }),
    }),
  });
  provider.use(async (context: Json, next: () => Promise<void>) => {
    await next();
    idp.alter[context.path]?.(context.body = structuredClone(context.body));
  });
  const respond = provider.callback();
  server.on("request", async (request, response) => {
    const { pathname, searchParams } = new URL(request.url!, issuer), accountId = searchParams.get("login");
    idp.requests.push(pathname);
    if (pathname in idp.intercept && idp.intercept[pathname]!(response, request) !== false) return;
    if (!pathname.startsWith("/interaction/")) return respond(request, response);
    if (accountId === null) return response.writeHead(200, { "content-type": "text/html" }).end(LOGIN_PAGE);
    if (accountId === "cancel") {
      return provider.interactionFinished(request, response, { error: "access_denied" });
    }
    const { params } = await provider.interactionDetails(request, response);
    const grant = new provider.Grant({ accountId, clientId: params.client_id });
    grant.addOIDCScope(params.scope);
    await provider.interactionFinished(request, response, {
      login: { accountId },
      consent: { grantId: await grant.save() },
    });
  });
  return idp;
}

export type TestProvider = Awaited<ReturnType<typeof startProvider>>;
