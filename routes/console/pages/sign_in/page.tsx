/** The sign-in page, signing in with an API key, and signing out. */
import { html } from "hono/html";
import { PORTAL_SESSION_PREFIX } from "../../../../actors/accounts/portal/portal.ts";
import { SESSION_MS } from "../../../../actors/accounts/sessions/sessions.ts";
import { signInKey, signOut } from "../../../../actors/accounts/sessions/sign_ins.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { parseKey } from "../../../../lib/api_key_text.ts";
import type { KeyRow } from "../../../../lib/store/rows/control.ts";
import { refuseIfTenantDeleted } from "../../../server/deleted_tenants.ts";
import { authenticate } from "../../../server/auth.ts";
import { CSRF_FIELD } from "../../csrf.ts";
import { doorText } from "../../frame/document.tsx";
import { START_PATH } from "../../session/flow.ts";
import type { ConsoleRow, Html, OpenContext, OpenRow, View } from "../../table.ts";
import { door, post, redirect } from "../../table.ts";
import { described, Field, Hidden, Note } from "../../ui/kit.ts";

type State = "new" | "ended" | "failed";
/** Anybody may ask for the page, so each state is rendered once, with placeholders such as `{csrf}`. */
const templates: Record<string, Promise<string>> = {};

async function signInPage(c: OpenContext, next: string, error = "", status = 200): Promise<View> {
  const state = error ? "failed" : c.query.has("ended") ? "ended" : "new";
  const hasSso = c.services.oidc !== undefined;
  const view = door("Sign in", <SignIn state={state} hasSso={hasSso} />, { status });
  const template = await (templates[`${state} ${hasSso}`] ??= doorText(view));
  const texts: Record<string, string> = { csrf: c.csrf, next, error, sso: ssoUrl(c, next) };
  c.keepGuest();
  return { ...view, html: template.replace(/\{(\w+)\}/g, (_, name) => String(html`${texts[name]}`)) };
}

/**
 * Absolute, because the flow's cookie must be set on the host to which the provider redirects. It is opened by a link:
 * `form-action 'self'` would block the redirect after a form.
 */
export const ssoUrl = (c: OpenContext, next: string): string =>
  `${c.services.config.consoleUrl}${START_PATH}?${new URLSearchParams({ next })}`;

function SignIn({ state, hasSso }: { state: State; hasSso: boolean }): Html {
  const error = state === "failed" ? "{error}" : undefined;
  return (
    <form method="post" action="/console/sign-in" class="stack">
      {state === "ended" ? <Note tone="warn" title="Your session has expired." /> : null}
      {hasSso && (
        <>
          <a class="button primary" href="{sso}">Continue with single sign-on</a>
          <small class="divider row">or</small>
        </>
      )}
      <Hidden values={{ [CSRF_FIELD]: "{csrf}", next: "{next}" }} />
      <Field id="key" label="API key" error={error} hint="You get the key's permissions for 12 hours.">
        <input id="key" name="key" type="password" autocomplete="off" required {...described("key", error)} />
      </Field>
      <button type="submit" class={hasSso ? "button" : "button primary"} data-busy="Signing in…">
        Sign in
      </button>
      <small>
        No key? Create one with <code>pylota-webhooks keys create</code>.
      </small>
    </form>
  );
}

async function signIn(c: OpenContext) {
  const next = safeNext(c.form.get("next"));
  const text = (c.form.get("key") ?? "").trim();
  const { services, limiter } = c;
  let key: KeyRow;
  try {
    const headers = new Headers({ authorization: `Bearer ${text.replace(/[^\x21-\x7e]/g, "?")}` });
    key = await authenticate(headers, c.client, services, limiter);
    await refuseIfTenantDeleted(services.kv, key);
  } catch (thrown) {
    if (!(thrown instanceof ApiError)) throw thrown;
    return signInPage(c, next, sayWhy(thrown), thrown.status);
  }
  return await enter(c, await signInKey(services, key, parseKey(text)!.lookup), next);
}

/** Gives the browser its new session. The one that it replaces ends, since nobody could sign out of it later. */
export async function enter(c: OpenContext, token: string, next: string): Promise<View> {
  const replaced = c.cookies.tokens.get("session");
  if (replaced !== undefined && !replaced.startsWith(PORTAL_SESSION_PREFIX)) {
    await signOut(c.services, replaced);
  }
  c.cookies.set("session", token, SESSION_MS);
  return redirect(next);
}

function sayWhy({ code, fix }: ApiError): string {
  switch (code) {
    case "rate_limited":
      return `Too many failed sign-ins from your network. ${fix}`;
    case "key_revoked":
      return "This key was revoked. Use another key.";
    case "key_expired":
      return "This key has expired. Use another key.";
    default:
      return "This is not a key of this service. Check that all of it was pasted.";
  }
}

/**
 * Where to go after signing in. Only pages of the console: a link to the sign-in must
 * not send anybody elsewhere.
 */
export function safeNext(next: string | null): string {
  if (next === null || !/^\/console(\/[\w./:%-]*)?(\?[^\s\\]*)?$/.test(next)) return "/console";
  // The browser resolves `..`, and a header holds only ASCII.
  const { pathname } = new URL(next, "http://console.invalid");
  return /^\/console(\/(?!sign-in)|$)/.test(pathname)
    ? next.replace(/[^!-~]+/g, encodeURIComponent)
    : "/console";
}

export const signInRows: OpenRow[] = [
  { method: "GET", path: "/console/sign-in", handler: (c) => signInPage(c, safeNext(c.query.get("next"))) },
  { method: "POST", path: "/console/sign-in", handler: signIn },
];

export const signOutRows: ConsoleRow[] = [post("/sign-out", "session", async (c) => {
  await signOut(c.services, c.cookies.tokens.get(c.mount.cookie)!);
  if (c.visitor.portal) return redirect("/console/portal"); // its cookie stays, for the brand of that page
  c.cookies.set("session", "", 0);
  return redirect("/console/sign-in");
})];
