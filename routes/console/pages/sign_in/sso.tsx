/** Single sign-on: the redirect to the identity provider, its callback, and the pages of a sign-in that did not succeed. */
import { signInPerson } from "../../../../actors/accounts/sessions/sign_ins.ts";
import { notFound } from "../../../../lib/errors.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { networkOf } from "../../../../lib/listen/client.ts";
import type { OidcClient } from "../../../../lib/oidc/client.ts";
import { SignInError } from "../../../../lib/oidc/errors.ts";
import type { Identity } from "../../../../lib/oidc/identity.ts";
import { CALLBACK_PATH, FLOW_MS, START_PATH, startFlow, takeFlow } from "../../session/flow.ts";
import { visitorsOf } from "../../session/visitor.ts";
import { door, type Html, type OpenContext, type OpenRow, redirect, type View } from "../../table.ts";
import { Facts, Note } from "../../ui/kit.ts";
import { enter, safeNext, ssoUrl } from "./page.tsx";

/** @throws ApiError 404 while single sign-on is off */
function clientOf({ services }: OpenContext): OidcClient {
  if (services.oidc === undefined) throw notFound("route");
  return services.oidc;
}

async function start(c: OpenContext): Promise<View> {
  const client = clientOf(c), next = safeNext(c.query.get("next"));
  try {
    return redirect(await client.authorizationUrl(startFlow(c, next), c.query.has("switch")));
  } catch (thrown) {
    return failurePage(c, thrown, next);
  }
}

async function callback(c: OpenContext): Promise<View> {
  const client = clientOf(c), flow = takeFlow(c, c.query.get("state") ?? "");
  if (flow === null) {
    // The browser's Back button repeats a callback that has succeeded.
    for await (const { portal } of visitorsOf(c)) if (!portal) return redirect("/console");
    const message = "This sign-in has expired, was already used, or was not started in this browser.";
    const fix = `Allow cookies for this site, and finish within ${FLOW_MS / MINUTE_MS} minutes.`;
    return failurePage(c, new SignInError("unknown_state", message, fix, 400), "/console");
  }
  // Anybody can start a flow and make up a code, which costs the provider a request. Keys have a count of their own.
  const from = `${networkOf(c.client)} sso`;
  if (c.limiter.spent("failed_auth", from)) c.limiter.take("failed_auth", from);
  const next = safeNext(flow.next);
  try {
    // Keycloak lists the scopes of all clients, and refuses those that ours was not given.
    if (
      c.query.get("error") === "invalid_scope" && client.settings.scopes === null && !flow.omitsGroupsScope
    ) {
      return redirect(await client.authorizationUrl(startFlow(c, next, true), false));
    }
    const identity = await client.identify(flow, c.query), token = await signInPerson(c.services, identity);
    if (identity.userinfoError) c.services.log.warn("userinfo_failed", { error: identity.userinfoError });
    return token === null ? noRolePage(c, identity, next) : await enter(c, token, next);
  } catch (thrown) {
    c.limiter.take("failed_auth", from);
    return failurePage(c, thrown, next);
  }
}

const KeyLink = ({ next }: { next: string }): Html => (
  <a class="button" href={`/console/sign-in?${new URLSearchParams({ next })}`}>Sign in with an API key</a>
);

function failurePage(c: OpenContext, thrown: unknown, next: string): View {
  if (!(thrown instanceof SignInError)) throw thrown;
  c.services.log.warn("sign_in_failed", { stage: thrown.stage, error: thrown.code });
  return door(
    "Cannot sign in",
    <>
      <Note tone="bad" title={<span class="break">{thrown.message}</span>}>{thrown.fix}</Note>
      <a class="button primary" href={ssoUrl(c, next)}>Try again</a>
      <KeyLink next={next} />
    </>,
    { status: thrown.status },
  );
}

/** Shows what the provider sent, and nothing of who has a role. */
function noRolePage(c: OpenContext, identity: Identity, next: string): View {
  const { name, email, isEmailVerified, groups, areGroupsOmitted, claimNames } = identity;
  const claim = <code>{clientOf(c).settings.groupsClaim}</code>;
  c.services.log.warn("sign_in_failed", { error: "no_role", count: groups.length });
  const arrived: Record<string, Html> = {
    Name: name,
    Address: email === null
      ? "None"
      : `${email} (${isEmailVerified ? "verified" : "not verified, so it does not count"})`,
    [`Groups (${groups.length})`]: groups.length > 0
      ? (
        <div class="arrived" tabindex={0} role="region" aria-label="Groups">
          {groups.toSorted().join("\n")}
        </div>
      )
      : areGroupsOmitted
      ? <>The provider left out the claim {claim}, as Entra does above 200 groups. Use app roles instead.</>
      : identity.areGroupsUnreadable
      ? <>The claim {claim} has a form that cannot be read. Let the provider send a list of names.</>
      : <>None in the claim {claim}</>,
    Claims: claimNames.join(", "),
  };
  return door(
    "You have no role here",
    <>
      <p>Your identity provider sent the details below. Pass them on to an admin of this service.</p>
      {Object.entries(arrived).map(([label, value]) => (
        <Facts of={{ [label]: <div class="break">{value}</div> }} />
      ))}
      <small>
        Access needs one of these groups, or the verified address, in <code>PM_OIDC_ADMINS</code>,{" "}
        <code>PM_OIDC_SUPPORT</code> or <code>PM_OIDC_VIEWERS</code>.
      </small>
      <a class="button primary" href={`${ssoUrl(c, next)}&switch`}>Use another account</a>
      <KeyLink next={next} />
    </>,
    { status: 403 },
  );
}

export const ssoRows: OpenRow[] = [
  { method: "GET", path: START_PATH, handler: start },
  { method: "GET", path: CALLBACK_PATH, reads: true, handler: callback },
];
