/** `oidc-provider` on loopback: a real OAuth2 server with one client for each method of authentication. */
import { once } from "node:events";
import { createServer } from "node:http";
import https from "node:https";
import type { AddressInfo } from "node:net";
import type { TlsOptions, TLSSocket } from "node:tls";
import Provider from "oidc-provider";

/** Each of `+ / = : %` and the space is changed by form-encoding. */
export const CLIENT_SECRET = "cl+ent/s=cret: 100%41~";

type Context = { socket: TLSSocket };

/** @param tls with it, the client `certificate` can authenticate as `CN=orders` */
export async function startProvider(tls?: TlsOptions) {
  const client = (client_id: string, token_endpoint_auth_method: string) => ({
    client_id,
    client_secret: CLIENT_SECRET,
    token_endpoint_auth_method,
    grant_types: ["client_credentials"],
    response_types: [],
    redirect_uris: [],
    scope: "hooks:write",
  });
  const provider = new Provider("http://127.0.0.1", {
    clients: [client("urn:basic", "client_secret_basic"), client("post", "client_secret_post"), {
      ...client("certificate", "tls_client_auth"),
      tls_client_auth_subject_dn: "CN=orders",
    }],
    clientAuthMethods: ["client_secret_basic", "client_secret_post", "tls_client_auth"],
    scopes: ["hooks:write", "admin"],
    features: {
      clientCredentials: { enabled: true },
      devInteractions: { enabled: false },
      resourceIndicators: { enabled: true, getResourceServerInfo: () => ({ scope: "hooks:write" }) },
      mTLS: {
        enabled: true,
        tlsClientAuth: true,
        getCertificate: ({ socket }: Context) => socket.getPeerX509Certificate?.(),
        certificateAuthorized: ({ socket }: Context) => socket.authorized,
        certificateSubjectMatches: ({ socket }: Context, _: string, name: string) =>
          `CN=${socket.getPeerCertificate().subject.CN}` === name,
      },
    },
    ttl: { ClientCredentials: 600 },
  });
  const issued: string[] = [];
  provider.on("client_credentials.saved", ({ jti }: { jti: string }) => issued.push(jti));
  let requests = 0;
  const server = (tls ? https.createServer(tls, provider.callback()) : createServer(provider.callback())).on(
    "request",
    () => requests++,
  ).listen(0, "127.0.0.1");
  await once(server, "listening");
  const find = (token: string) => provider.ClientCredentials.find(token);
  return {
    target: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    /** Every access token so far. */
    issued,
    requests: () => requests,
    isValid: async (token: string): Promise<boolean> => (await find(token))?.scope === "hooks:write",
    audienceOf: async (token: string): Promise<string> => (await find(token)).aud,
    revoke: async (token: string): Promise<void> => await (await find(token)).destroy(),
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await once(server.close(), "close");
    },
  };
}
