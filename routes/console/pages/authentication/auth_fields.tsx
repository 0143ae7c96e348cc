/** The inputs for `auth`: of one method, and of all methods in the form of a new endpoint. No secret is shown again. */
import { isUsernameSecret, MASK } from "../../../../lib/http/auth/credentials.ts";
import { isPublicParam } from "../../../../lib/http/auth/extra_params.ts";
import { maskQuery, secretParameter } from "../../../../lib/http/auth/token_url.ts";
import { maskUserinfo } from "../../../../lib/http/auth/userinfo.ts";
import type { AuthShown } from "../../../../lib/store/rows/endpoint_auth.ts";
import type { Html } from "../../table.ts";
import { described, Field, Note } from "../../ui/kit.ts";
import {
  AUTH_METHODS,
  AUTH_TYPES,
  type AuthField,
  authFrom,
  type AuthType,
  authTypeOf,
  hasTypedSecret,
  isHidden,
  NO_PASSWORD,
  NO_SECRET,
  shownValue,
  usesCertificate,
} from "./auth_methods.ts";

interface MethodProps {
  type: AuthType;
  /** The form as it was sent, if it is shown again. */
  typed: URLSearchParams | null;
  stored?: AuthShown | undefined;
  /** By the field's name. */
  error(name: string): string | undefined;
  /** The inputs may be hidden, and then the browser must not require them. */
  optional?: boolean;
  /** The endpoint has a client certificate, which can replace the client secret. */
  hasCertificate?: boolean;
}

export function MethodFields(
  { type, typed, stored, error, optional = false, hasCertificate = false }: MethodProps,
): Html {
  const valueOf = ({ name, secret }: AuthField): string => {
    if (secret) return "";
    if (typed !== null && (name !== "username" || hasPlainUsername(typed))) {
      const text = typed.get(name) ?? "";
      if (name === "extra_params") return withoutSecretValues(text);
      if (name !== "token_url") return text;
      return maskUserinfo(secretParameter(text) === undefined ? text : maskQuery(text));
    }
    const text = stored?.type === type ? shownValue(stored, name) : "";
    return text === MASK ? "" : text;
  };
  return (
    <>
      {AUTH_METHODS[type].fields.map((field) => {
        const { name } = field, keeps = isHidden(type, field, stored);
        const hint = keeps ? "Leave it empty to keep the stored one." : field.hint;
        if (name === "extra_params") {
          return (
            <Field id={name} label={field.label} hint={hint} error={error(name)}>
              <textarea
                id={name}
                name={name}
                class="mono"
                rows={2}
                placeholder={field.placeholder}
                autocapitalize="none"
                spellcheck={false}
                {...described(name, error(name))}
              >
                {valueOf(field)}
              </textarea>
            </Field>
          );
        }
        const isReplaceable = name === "client_secret" && hasCertificate;
        return (
          <Field id={name} label={field.label} hint={hint} error={error(name)}>
            <input
              id={name}
              name={name}
              type={field.secret ? "password" : "text"}
              value={valueOf(field)}
              required={field.required === true && !optional && !keeps && !isReplaceable}
              placeholder={field.placeholder}
              autocomplete={field.secret ? "new-password" : "off"}
              autocapitalize="none"
              spellcheck={false}
              {...described(name, error(name), hint !== undefined)}
            />
            {!isReplaceable ? null : (
              <label class="check">
                <input
                  type="checkbox"
                  name={NO_SECRET}
                  value="1"
                  checked={typed?.has(NO_SECRET) ?? usesCertificate(stored)}
                />
                <span>No client secret: use the client certificate</span>
              </label>
            )}
          </Field>
        );
      })}
      {type !== "basic" ? null : (
        <label class="check">
          <input type="checkbox" name={NO_PASSWORD} value="1" checked={typed?.has(NO_PASSWORD) ?? false} />
          <span>No password: the user name is an API key, and is kept secret</span>
        </label>
      )}
    </>
  );
}

/** Leaves `name=` where a secret may have been typed. A mask in its place would save the old value instead. */
const withoutSecretValues = (text: string): string =>
  text.split("\n").map((line) => {
    const at = line.indexOf("=");
    return isPublicParam(line.slice(0, at).trim()) || line.slice(at + 1).trim() === MASK
      ? line
      : line.slice(0, at + 1);
  }).join("\n");

/** Without a real password the user name may be an API key, and after a colon comes a password. */
function hasPlainUsername(form: URLSearchParams): boolean {
  const username = form.get("username") ?? "", password = form.get("password") ?? "";
  return !form.has(NO_PASSWORD) && !username.includes(":") &&
    !isUsernameSecret({ type: "basic", username, password });
}

/** Above a form that is shown again. @param type the method that it was sent with */
export function SecretsAgain({ type, form }: { type: string | null; form: URLSearchParams }): Html | null {
  const known = authTypeOf(type);
  if (known === undefined || !hasTypedSecret(known, form)) return null;
  return (
    <Note tone="warn" title="Enter the secret again.">
      <p>The password, key or token that you typed was not saved, and is never shown again.</p>
    </Note>
  );
}

const FIELDS = Object.values(AUTH_METHODS).flatMap(({ fields }) => fields);

/** The form's fields by the API's paths, and their labels. */
export const AUTH_FIELDS = Object.fromEntries(FIELDS.map(({ name }) => [`auth.${name}`, name]));
export const AUTH_LABELS = {
  auth: "Authentication",
  ...Object.fromEntries(FIELDS.map(({ name, label }) => [name, label])),
};

/** What `NewAuthFields` holds, for the API. */
export function newAuthBody(form: URLSearchParams): { auth?: Record<string, unknown> } {
  const type = authTypeOf(form.get("auth"));
  return type === undefined ? {} : { auth: authFrom(type, form) };
}

/** The style sheet hides the fields of the methods that are not chosen. */
export function NewAuthFields({ form, error }: { form: URLSearchParams; error: MethodProps["error"] }): Html {
  const chosen = authTypeOf(form.get("auth"));
  return (
    <details class="group" open={chosen !== undefined}>
      <summary>Authentication</summary>
      <div class="form auth-choice">
        <Field
          id="auth"
          label="Method"
          error={error("auth")}
          hint={chosen === undefined
            ? "Only if the receiver asks for credentials. A client certificate can be added afterwards."
            : "Enter the secret again: it is never shown, not even in this form."}
        >
          <select id="auth" name="auth" {...described("auth", error("auth"))}>
            <option value="">None</option>
            {AUTH_TYPES.map((type) => (
              <option value={type} selected={type === chosen}>{AUTH_METHODS[type].label}</option>
            ))}
          </select>
        </Field>
        {AUTH_TYPES.map((type) => (
          <div class={`form ${type}`}>
            <MethodFields type={type} typed={type === chosen ? form : null} error={error} optional />
          </div>
        ))}
      </div>
    </details>
  );
}
