/** Sign-ins: the people and platform keys that are signed in to the console. */
import * as z from "zod";
import { ROLE_NAMES, roleOf } from "../../actors/accounts/keys/roles.ts";
import { isPerson } from "../../actors/accounts/keys/people.ts";
import { endSignIns, listSignIns, type SignIn } from "../../actors/accounts/sessions/sign_ins.ts";
import type { PortalDeps } from "../../actors/accounts/portal/portal.ts";
import type { OperatorId } from "../../lib/store/rows/console.ts";
import { permission } from "../../lib/store/rows/control.ts";
import { each, page, type PageDeps } from "../server/cursor.ts";
import { instantShown, iso, listOf, listQuery } from "../server/schemas.ts";
import { type Route, route } from "../server/table.ts";

const operatorId = z.string()
  .regex(/^(psn|key)_[0-7][0-9A-HJKMNP-TV-Z]{25}$/, "must be a person id (psn_ and a ULID), or a key id");

const signInShown = z.object({
  id: operatorId,
  type: z.enum(["person", "key"]),
  name: z.string(),
  email: z.string().nullable(),
  role: z.enum(ROLE_NAMES).nullable().meta({
    description: "Null: the key's permissions are not those of a role.",
  }),
  permissions: z.array(permission),
  sessions: z.int().meta({ description: "Open sessions. A person without any may still have portal links." }),
  signed_in_at: instantShown,
});
export type SignInShown = z.infer<typeof signInShown>;

const showSignIn = ({ key, sessions, signed_in_at }: SignIn): SignInShown => ({
  id: key.id,
  type: isPerson(key) ? "person" : "key",
  name: key.name,
  email: key.email ?? null,
  role: roleOf(key),
  permissions: key.permissions,
  sessions: sessions.length,
  signed_in_at: iso(signed_in_at),
});

export const signInRoutes: Route<PortalDeps & PageDeps>[] = [
  route({
    method: "GET",
    path: "/v1/sign-ins",
    permission: "keys:manage",
    scope: "platform",
    summary:
      "List the people who recently signed in to the console, and the platform keys that are signed in.",
    tag: "keys",
    query: listQuery,
    response: listOf(signInShown),
    status: 200,
    handler: async (ctx) => {
      const show = each((signIn: SignIn | null) => signIn && showSignIn(signIn));
      return { body: await page(ctx, { list: listSignIns(ctx.services), show }) };
    },
  }),
  route({
    method: "DELETE",
    path: "/v1/sign-ins/{operator_id}",
    permission: "keys:manage",
    scope: "platform",
    summary: "End all console sessions of a person or a platform key. A person's portal links end, too.",
    tag: "keys",
    params: { operator_id: operatorId },
    status: 204,
    handler: async ({ params, key, services }) => {
      await endSignIns(services, params.operator_id as OperatorId, key);
      return {};
    },
  }),
];
