/**
 * The page behind a tenant's "View the endpoint". With a session it redirects. Without one it says how to get in, in
 * the application's branding: customers have no API key. It never reads the endpoint, so it reveals nothing of it.
 */
import { brandingOfScope } from "../../../../actors/alerts/prepare.ts";
import { linkPath, readToken } from "../../../../actors/alerts/tokens.ts";
import { BackLink, Support } from "../../frame/document.tsx";
import { type Look, PLAIN } from "../../look.ts";
import { mounted } from "../../session/mounts.ts";
import { visitorsOf } from "../../session/visitor.ts";
import { door, type Html, type OpenContext, type OpenRow, redirect, type View } from "../../table.ts";

const ENDPOINT_ID = /^whk_[0-9A-Z]{26}$/;

/** A page that an e-mail links to. */
export const linkedPage = (title: string, look: Look, content: Html, status = 200): View =>
  door(title, content, { status, look: { ...look, embed_origins: [] } });

async function openPage(c: OpenContext): Promise<View> {
  const { services, query } = c, endpoint = query.get("endpoint") ?? "";
  const claims = readToken(services.config.hashKey, "open", query.get("token") ?? "");
  const target = ENDPOINT_ID.test(endpoint) ? `/endpoints/${endpoint}` : claims ? `/${claims.scope}` : "";
  let isOtherAccount = false;
  for await (const { key, mount } of visitorsOf(c)) {
    isOtherAccount = key.tenant_id !== null && claims !== null && key.tenant_id !== claims.scope;
    if (!isOtherAccount) return redirect(mounted(mount, `/console${target}`));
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
