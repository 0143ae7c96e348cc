/** Signs a person in without a provider, for tests of what follows the sign-in. */
import assert from "node:assert/strict";
import type { Role } from "../../../actors/accounts/keys/roles.ts";
import { personId } from "../../../actors/accounts/keys/people.ts";
import { signInPerson } from "../../../actors/accounts/sessions/sign_ins.ts";
import { OidcClient } from "../../../lib/oidc/client.ts";
import { identityOf } from "../../../lib/oidc/identity.ts";
import { parseConfig } from "../../../runtimes/deno/config.ts";
import type { Api } from "../../routes/api/support.ts";
import { Visitor } from "../../routes/console/support.ts";

/** Each role has the group of its name. */
export const SSO_ENV = {
  PM_OIDC_ISSUER: "http://127.0.0.1:1",
  PM_OIDC_CLIENT_ID: "web-hooks",
  PM_OIDC_CLIENT_SECRET: "cl+ent/s=cret: 100%41~",
  PM_OIDC_ADMINS: "admin,Boss@Example.com",
  PM_OIDC_SUPPORT: "support",
  PM_OIDC_VIEWERS: "viewer",
};

/** Has the effect of a restart with these settings. */
export function configureSso({ services }: Pick<Api, "services">, env = {}, timers = services.timers): void {
  services.oidc = new OidcClient(parseConfig({ ...SSO_ENV, ...env }).oidc!, {
    fetch,
    timers,
    now: services.now,
  });
}

export async function signedInPerson(
  api: Pick<Api, "services" | "fetch">,
  role: Role,
  { name = `Ada ${role}`, email = `${role}@staff.example.com` } = {},
): Promise<Visitor & { id: string }> {
  if (api.services.oidc === undefined) configureSso(api);
  const token = await signInPerson(
    api.services,
    identityOf({ sub: email, name, email, groups: role }, {}, "groups"),
  );
  assert.ok(token !== null);
  const visitor = new Visitor(api);
  visitor.cookies.set("pm_session", token);
  await visitor.get("/console/find?id=none"); // any page: its forms carry the session's token
  return Object.assign(visitor, { id: personId(api.services.oidc!.settings.issuer, email) });
}
