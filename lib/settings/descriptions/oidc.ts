/** The settings of single sign-on. */
import { DEFAULT_GROUPS_CLAIM } from "../oidc.ts";
import type { Group } from "./description.ts";

const ROLE_LIST = {
  values: "a comma list of groups and verified addresses, such as `ops,ada@example.com`, or a JSON list",
  unset: "nobody has the role",
};
const REQUIRED = { values: "text", unset: "with `PM_OIDC_ISSUER`, the start is refused" };

export const SINGLE_SIGN_ON = {
  heading: "Single sign-on",
  settings: {
    PM_OIDC_ISSUER: {
      about:
        "The OpenID Connect provider through which [your team](../operate/team.md) signs in to the console. " +
        "It needs at least one of the three lists of roles, and in production `PM_PUBLIC_URL`.",
      values: "the provider's exact issuer URL, with `https://` in production",
      unset: "only API keys sign in",
    },
    PM_OIDC_CLIENT_ID: { about: "The id of the client that you registered with the provider.", ...REQUIRED },
    PM_OIDC_CLIENT_SECRET: { about: "The secret of that client.", ...REQUIRED },
    PM_OIDC_ADMINS: { about: "Who gets the admin role, which may do everything.", ...ROLE_LIST },
    PM_OIDC_SUPPORT: {
      about: "Who gets the support role, which reads, resends, tests and pauses.",
      ...ROLE_LIST,
    },
    PM_OIDC_VIEWERS: { about: "Who gets the viewer role, which only reads.", ...ROLE_LIST },
    PM_OIDC_GROUPS_CLAIM: {
      about: "The claim that holds a person's groups, in the ID token or the userinfo response.",
      values: "a claim's name, or a path such as `realm_access.roles`",
      default: DEFAULT_GROUPS_CLAIM,
    },
    PM_OIDC_SCOPES: {
      about: "The scopes to request. `openid` is always added.",
      values: "a list with spaces or commas",
      unset: "`openid email profile`, and `groups` if the provider lists that scope and a role names a group",
    },
  },
} as const satisfies Group;
