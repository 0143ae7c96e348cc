/**
 * The page behind a tenant's "View the endpoint". With a session it redirects. Without one it says how to get in, in
 * the application's branding: customers have no API key. It never reads the endpoint, so it reveals nothing of it.
 */
import { brandingOfScope } from "../../../../actors/alerts/prepare.ts";
import { linkPath, readToken } from "../../../../actors/alerts/tokens.ts";
import { BackLink, OwnBrand, Support } from "../../frame/document.tsx";
import { type Look, PLAIN } from "../../look.ts";
import { cookieOf, sessionCookie, visitorOf } from "../../session.ts";
import {
  type BareView,
  type Html,
  type OpenContext,
  type OpenRow,
  redirect,
  type View,
} from "../../table.ts";

const ENDPOINT_ID = /^whk_[0-9A-Z]{26}$/;

/** A page that an e-mail links to. */
export const linkedPage = (title: string, look: Look, content: Html, status = 200): BareView => ({
  kind: "bare",
  title,
  status,
  look: { ...look, embed_origins: [] },
  body: (
    <body class="door">
      <main id="main">
        <OwnBrand look={look} href={look.back_url ?? "#main"} />
        <div class="card">
          <div class="body">
            <h1>{title}</h1>
            {content}
          </div>
        </div>
      </main>
    </body>
  ),
});

async function openPage({ services, request, query, secure }: OpenContext): Promise<View> {
  const claims = readToken(services.config.hashKey, "open", query.get("token") ?? "");
  const cookie = cookieOf(request.headers, sessionCookie(secure));
  const visitor = cookie === null ? null : await visitorOf(services, cookie);
  const tenant = visitor?.key.tenant_id ?? null;
  const isOtherAccount = tenant !== null && claims !== null && tenant !== claims.scope;
  if (visitor !== null && !isOtherAccount) {
    const endpoint = query.get("endpoint") ?? "";
    if (ENDPOINT_ID.test(endpoint)) return redirect(`/console/endpoints/${endpoint}`);
    return redirect(claims === null ? "/console" : `/console/${claims.scope}`);
  }
  const branding = claims && await brandingOfScope(services.kv, claims.scope), look = branding ?? PLAIN;
  return linkedPage(
    "Sign in to see your webhooks",
    look,
    <>
      {isOtherAccount && <p>This link is for another account than the one you are signed in to.</p>}
      <p>
        Sign in to {branding?.name ?? "the application that sends you these events"}{" "}
        and open its webhook settings. After that, the link in the e-mail works in this browser.
      </p>
      <BackLink look={look} button />
      <Support look={look} />
    </>,
  );
}

export const alertLinkRow: OpenRow = {
  method: "GET",
  path: linkPath("open"),
  reads: true,
  handler: openPage,
};
