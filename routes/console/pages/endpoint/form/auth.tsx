/** The part for `auth`: a choice of method, and the fields of the chosen one. */
import { MASK } from "../../../../../lib/http/auth/credentials.ts";
import { withMaskedQuery } from "../../../../../lib/http/auth/token_url.ts";
import { malformed } from "../../../../../lib/json/json.ts";
import { typed } from "../../../forms/fields.tsx";
import type { Html } from "../../../table.ts";
import {
  AUTH_METHODS,
  AUTH_TYPES,
  authFrom,
  type AuthType,
  isHidden,
  NO_PASSWORD,
  NO_SECRET,
  shownValue,
  usesCertificate,
} from "./auth_methods.ts";
import { Checkbox, Input, type InputSpec, labelsFor, When } from "./input.tsx";
import type { EndpointForm, Part } from "./part.ts";

const METHOD: InputSpec = {
  name: "auth",
  label: "Authentication",
  choices: {
    "": "Signature only",
    ...Object.fromEntries(AUTH_TYPES.map((type) => [type, AUTH_METHODS[type].label])),
  },
};

const KEY: InputSpec = {
  name: "token_client_key",
  label: "Private key",
  hint:
    "Only when the token server moves to another host or port, because it gets the client certificate too.",
  optional: true,
  rows: 2,
};

export const authPart: Part = {
  setting: "auth",
  labels: labelsFor([METHOD, KEY, ...AUTH_TYPES.flatMap((type) => AUTH_METHODS[type].fields)]),
  render: (f) => (
    <>
      <Input f={f} {...METHOD} stored={f.row?.auth?.type} />
      {AUTH_TYPES.map((type) => <MethodFields f={f} type={type} />)}
    </>
  ),
  read({ c: { form }, row }) {
    if (!form.get("auth")) return row !== null && form.has("auth") ? { auth: null } : {};
    const type = AUTH_TYPES.find((type) => type === form.get("auth"));
    if (type === undefined) throw malformed("must be one of the listed methods", "auth");
    const hasKey = type === "oauth2" && typed(form, KEY.name) !== "";
    return {
      auth: authFrom(type, form, row?.auth),
      ...hasKey && { tls: { client_key: form.get(KEY.name) } },
    };
  },
  locate: ({ path, message }) => path === "tls.client_key" && { path: KEY.name, message },
};

function MethodFields({ f, type }: { f: EndpointForm; type: AuthType }): Html {
  const own = f.row?.auth?.type === type ? f.row.auth : undefined;
  const auth = own && f.isReadOnly ? withMaskedQuery(own) : own;
  return (
    <When auth={type}>
      {AUTH_METHODS[type].fields.map((field) =>
        isHidden(type, field, auth)
          ? <Input f={f} {...field} placeholder="Unchanged" unset={MASK} />
          : <Input f={f} {...field} stored={auth && shownValue(auth, field.name)} />
      )}
      {type === "basic" && (
        <Checkbox
          f={f}
          name={NO_PASSWORD}
          label="No password"
          hint="The user name is an API key, and is kept secret."
        />
      )}
      {type === "oauth2" && f.row?.tls?.client_certificate && (
        <>
          <Checkbox
            f={f}
            name={NO_SECRET}
            label="No client secret: use the client certificate"
            isOn={usesCertificate(auth)}
          />
          <Input f={f} {...KEY} />
        </>
      )}
    </When>
  );
}
