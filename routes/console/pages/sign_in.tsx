/** Signing in with an API key, and signing out. */
import { html } from "hono/html";
import { closeSession, openSession, SESSION_MS } from "../../../actors/accounts/sessions.ts";
import { ApiError } from "../../../lib/errors.ts";
import { parseKey } from "../../../lib/api_key_text.ts";
import { refuseIfTenantDeleted } from "../../server/deleted_tenants.ts";
import { authenticate } from "../../server/auth.ts";
import { CSRF_FIELD } from "../csrf.ts";
import { doorText } from "../frame/document.tsx";
import type { ConsoleRow, Html, OpenContext, OpenRow, View } from "../table.ts";
import { door, post, redirect } from "../table.ts";
import { described, Field, Hidden, Note } from "../ui/kit.ts";

type State = "new" | "ended" | "failed";
/** Anybody may ask for the page, so each state is rendered once, with placeholders such as `{csrf}`. */
const templates: { [S in State]?: Promise<string> } = {};

async function signInPage(c: OpenContext, next: string, error = "", status = 200): Promise<View> {
  const state = error ? "failed" : c.query.has("ended") ? "ended" : "new";
  const view = door("Sign in", <SignIn state={state} />, { status });
  const template = await (templates[state] ??= doorText(view));
  const texts: Record<string, string> = { csrf: c.csrf, next, error };
  c.keepGuest();
  return { ...view, html: template.replace(/\{(\w+)\}/g, (_, name) => String(html`${texts[name]}`)) };
}

function SignIn({ state }: { state: State }): Html {
  const error = state === "failed" ? "{error}" : undefined;
  return (
    <form method="post" action="/console/sign-in" class="stack">
      {state === "ended" ? <Note tone="warn" title="Your session has expired." /> : null}
      <Hidden values={{ [CSRF_FIELD]: "{csrf}", next: "{next}" }} />
      <Field id="key" label="API key" error={error} hint="You get the key's permissions for 12 hours.">
        <input id="key" name="key" type="password" autocomplete="off" required {...described("key", error)} />
      </Field>
      <button type="submit" class="button primary" data-busy="Signing in…">Sign in</button>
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
  try {
    const headers = new Headers({ authorization: `Bearer ${text.replace(/[^\x21-\x7e]/g, "?")}` });
    const key = await authenticate(headers, c.client, services, limiter);
    await refuseIfTenantDeleted(services.kv, key);
  } catch (thrown) {
    if (!(thrown instanceof ApiError)) throw thrown;
    return signInPage(c, next, sayWhy(thrown), thrown.status);
  }
  c.cookies.set("session", await openSession(services, parseKey(text)!.lookup), SESSION_MS);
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
function safeNext(next: string | null): string {
  return next !== null && /^\/console(\/[\w./:%-]*)?(\?[^\s\\]*)?$/.test(next) ? next : "/console";
}

export const signInRows: OpenRow[] = [
  { method: "GET", path: "/console/sign-in", handler: (c) => signInPage(c, safeNext(c.query.get("next"))) },
  { method: "POST", path: "/console/sign-in", handler: signIn },
];

export const signOutRows: ConsoleRow[] = [post("/sign-out", "session", async (c) => {
  await closeSession(c.services, c.cookies.tokens.get(c.mount.cookie)!, c.visitor.session);
  if (c.visitor.portal) return redirect("/console/portal"); // its cookie stays, for the brand of that page
  c.cookies.set("session", "", 0);
  return redirect("/console/sign-in");
})];
