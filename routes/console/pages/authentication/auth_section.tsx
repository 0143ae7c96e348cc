/** The card for `auth`: what is set, without its secrets, and a form for each method. */
import { MASK } from "../../../../lib/http/auth/credentials.ts";
import { withMaskedQuery } from "../../../../lib/http/auth/token_url.ts";
import type { AuthShown } from "../../../../lib/store/rows/endpoint_auth.ts";
import { Card, described, Field, PostForm, Refused } from "../../ui/kit.ts";
import { newOnce } from "../endpoint/acts.tsx";
import { MethodFields, SecretsAgain } from "./auth_fields.tsx";
import {
  AUTH_METHODS,
  AUTH_TYPES,
  authFrom,
  type AuthType,
  authTypeOf,
  shownValue,
  usesCertificate,
} from "./auth_methods.ts";
import type { Section, SectionProps } from "./section.ts";
import type { Html } from "../../table.ts";

const typeOf = (form: URLSearchParams): AuthType => authTypeOf(form.get("type")) ?? "basic";

/** The client certificate's key, which a new token server needs again. */
const KEY = "token_client_key";

export const authSection: Section = {
  field: "auth",
  read: (form, row) => authFrom(typeOf(form), form, row.auth),
  more: (form) => form.get(KEY)?.trim() ? { tls: { client_key: form.get(KEY) } } : {},
  Card: AuthCard,
};

function AuthCard(props: SectionProps): Html {
  const { c, row: { auth }, action, refusal } = props;
  if (props.row.destination) {
    return (
      <Card id="auth" title="The destination's credentials" hint="They are encrypted and never shown again">
        <p>
          Requests are signed with the credentials of the endpoint's destination. To replace them, send the
          new ones in <code>destination</code> to the API, or use <code>pmail webhooks update</code>.
        </p>
      </Card>
    );
  }
  const errors = [...refusal?.errors ?? []].map(([path, message]) => {
    if (path === "tls.client_key") return { id: KEY, message: `Private key: ${message}` };
    const field = AUTH_METHODS[typeOf(c.form)].fields.find(({ name }) => path === `auth.${name}`);
    return { id: field?.name ?? "auth", message: `${field?.label ?? "Authentication"}: ${message}` };
  });
  return (
    <Card id="auth" title="Authorization header" hint="Secrets are encrypted and never shown again">
      <div class="stack">
        {refusal === null ? null : <Refused title={refusal.title} errors={errors} />}
        {refusal === null ? null : <SecretsAgain type={c.form.get("type")} form={c.form} />}
        {auth === undefined
          ? <p>None. Deliveries are always signed. Add credentials if the receiver also asks for them.</p>
          : <AuthFacts auth={action === null ? withMaskedQuery(auth) : auth} />}
        {action === null
          ? null
          : AUTH_TYPES.map((type) => <MethodForm {...props} action={action} type={type} />)}
        {action === null || auth === undefined
          ? null
          : (
            <PostForm action={action} csrf={c.csrf} once={newOnce(c)} label="Remove the credentials">
              <input type="hidden" name="section" value="auth" />
              <input type="hidden" name="remove" value="1" />
              <div>
                <button type="submit" class="danger">Remove the credentials</button>
              </div>
            </PostForm>
          )}
      </div>
    </Card>
  );
}

function AuthFacts({ auth }: { auth: AuthShown }): Html {
  const { label, fields } = AUTH_METHODS[auth.type];
  return (
    <dl class="facts wide">
      <dt>Method</dt>
      <dd>{label}</dd>
      {fields.map((field) => {
        const value = field.secret && !usesCertificate(auth) ? MASK : shownValue(auth, field.name);
        return (
          <>
            <dt>{field.label}</dt>
            <dd>{value === "" ? "None" : <code class="wrap">{value}</code>}</dd>
          </>
        );
      })}
    </dl>
  );
}

function MethodForm(
  { c, row: { auth, tls }, action, refusal, type }: SectionProps & { action: string; type: AuthType },
): Html {
  const { label } = AUTH_METHODS[type];
  const isRefused = refusal !== null && typeOf(c.form) === type;
  return (
    <details class="group" name="auth-method" open={isRefused}>
      <summary>{auth?.type === type ? `${label}: change` : label}</summary>
      <PostForm action={action} csrf={c.csrf} once={newOnce(c)} label={label}>
        <input type="hidden" name="section" value="auth" />
        <input type="hidden" name="type" value={type} />
        <MethodFields
          type={type}
          typed={isRefused ? c.form : null}
          stored={auth}
          hasCertificate={Boolean(tls?.client_certificate)}
          error={(name) => isRefused ? refusal.errors.get(`auth.${name}`) : undefined}
        />
        {type === "oauth2" && tls?.client_certificate
          ? <KeyField error={refusal?.errors.get("tls.client_key")} />
          : null}
        <div>
          <button type="submit" class="primary" data-busy="Saving …">
            {auth === undefined || auth.type === type ? "Save" : "Replace the credentials"}
          </button>
        </div>
      </PostForm>
    </details>
  );
}

function KeyField({ error }: { error: string | undefined }) {
  return (
    <Field
      id={KEY}
      label="Private key of the client certificate"
      hint="Only for a token server at a new host or port, because it gets the client certificate, too."
      error={error}
    >
      <textarea
        id={KEY}
        name={KEY}
        class="mono"
        rows={3}
        autocomplete="off"
        spellcheck={false}
        {...described(KEY, error)}
      >
      </textarea>
    </Field>
  );
}
