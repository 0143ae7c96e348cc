/** Signing in with an API key, and signing out. */
import { html } from "hono/html";
import { ApiError } from "../../../lib/errors.ts";
import { parseKey } from "../../../lib/api_key_text.ts";
import { refuseIfTenantDeleted } from "../../server/deleted_tenants.ts";
import { authenticate } from "../../server/auth.ts";
import { CSRF_FIELD } from "../csrf.ts";
import { Brand, Door, pageText } from "../frame/document.tsx";
import { closeSession, isSecure, openSession, SESSION_MS, sessionCookie, setCookie } from "../session.ts";
import {
  type BareView,
  type ConsoleRow,
  type Html,
  type OpenContext,
  type OpenRow,
  redirect,
} from "../table.ts";
import { described, Field } from "../ui/kit.ts";

/** A page outside the frame. It sets the guest cookie when the browser has none yet. */
const bare = (c: OpenContext, title: string, body: Html, status = 200): BareView => ({
  kind: "bare",
  title,
  body,
  status,
  cookie: c.cookie(),
});

/** What differs between two browsers that see the same page. */
interface Texts {
  csrf: string;
  /** Where to go next, which the form carries on. */
  carried: string;
  error: string;
}
const MARKS: Texts = { csrf: "{csrf}", carried: "{carried}", error: "{error}" };
const made = new Map<string, Promise<string>>();

/**
 * A page that anybody may ask for. It is rendered once, with marks where the texts belong.
 * @param name of the page among those that are kept
 */
async function keptPage(
  c: OpenContext,
  { name, title, body, status = 200 }: {
    name: string;
    title: string;
    body: (t: Texts) => Html;
    status?: number;
  },
  texts: Omit<Texts, "csrf">,
): Promise<BareView> {
  let page = made.get(name);
  if (page === undefined) made.set(name, page = pageText(title, body(MARKS)));
  const given: Texts = { csrf: c.csrf, ...texts };
  const html = (await page).replace(
    /\{(csrf|carried|error)\}/g,
    (_, mark: keyof Texts) => escaped(given[mark]),
  );
  return { ...bare(c, title, null, status), html };
}

const escaped = (text: string): string => String(html`${text}`);

function signInPage(c: OpenContext, next: string, error?: string, status = 200): Promise<BareView> {
  const name = error !== undefined ? "failed" : c.query.has("ended") ? "ended" : "sign-in";
  const body = (texts: Texts) => <SignIn {...texts} name={name} />;
  return keptPage(c, { name, title: "Sign in", body, status }, { carried: next, error: error ?? "" });
}

function SignIn({ csrf, carried, error, name }: Texts & { name: string }) {
  const shown = name === "failed" ? error : undefined;
  return (
    <Door brand={<Brand href="/console/sign-in" />}>
      <h1>Sign in</h1>
      {name === "ended"
        ? <div class="note warn" role="status">Your session has expired. Sign in again to continue.</div>
        : null}
      <form method="post" action="/console/sign-in" class="form">
        <input type="hidden" name={CSRF_FIELD} value={csrf} />
        <input type="hidden" name="next" value={carried} />
        <Field
          id="key"
          label="API key"
          error={shown}
          hint="You get the key's permissions for 12 hours. The browser stores a session cookie, not the key."
        >
          <input
            id="key"
            name="key"
            type="password"
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            required
            placeholder="pmk_…"
            {...described("key", shown)}
          />
        </Field>
        <button type="submit" class="primary" data-busy="Signing in …">Sign in</button>
      </form>
      <p class="small muted">
        No key? The service's operator creates one with{" "}
        <code>pylota-webhooks keys create</code>, or sends you a link that signs you in.
      </p>
    </Door>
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
  const token = await openSession(services, parseKey(text)!.lookup);
  return redirect(next, setCookie(sessionCookie(c.secure), token, SESSION_MS / 1_000, c.secure));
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
  {
    method: "GET",
    path: "/console/sign-in",
    handler: (c) => signInPage(c, safeNext(c.query.get("next"))),
  },
  { method: "POST", path: "/console/sign-in", handler: signIn },
];

export const signOutRows: ConsoleRow[] = [{
  method: "POST",
  path: "/console/sign-out",
  needs: "session",
  handler: async (c) => {
    const secure = isSecure(c.services, c.url), name = sessionCookie(secure);
    await closeSession(c.services, c.token, c.visitor.session);
    if (c.visitor.portal) return redirect("/console/portal"); // the cookie says whose
    return redirect("/console/sign-in", setCookie(name, "", 0, secure));
  },
}];
