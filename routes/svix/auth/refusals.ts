/** What a caller of `/api/v1` is told about a token that does not work. */
import { holds, isOfPortal } from "../../../actors/accounts/model/reach.ts";
import { ApiError } from "../../../lib/errors.ts";
import type { Dialect } from "../../server/dialects/dialect.ts";
import { demand } from "../../server/auth.ts";
import type { JwtRefusal } from "./jwt.ts";

export type Refusal = JwtRefusal | "ended";

/** `unverified` and `ended` follow from the token's form alone, so a guess learns nothing from them. */
const WORDS: Record<Refusal, [cause: string, fix: string]> = {
  unverified: [
    "its signature cannot be verified",
    "Sign it with HS256 and the secret that the service has in PM_SVIX_JWT_SECRET, or use an API key.",
  ],
  claims: [
    "its claims are not valid",
    'Give it "sub": "org_…", or "org": "org_…" and "sub": "app_…". Times are numbers of seconds.',
  ],
  expired: ["it has expired", "Sign a new one."],
  early: ["its nbf is in the future", "Check the clock of the signer."],
  application: ["its application does not exist", 'Check "sub".'],
  ended: [
    "it has expired, was ended or is unknown",
    "Get a new one from the portal call (app-portal-access).",
  ],
};

/** @param unknown the 401 for any unknown caller */
export function refusedToken(refusal: Refusal, unknown: ApiError): ApiError {
  const [cause, fix] = WORDS[refusal];
  return new ApiError(unknown.code, `Cannot use this token: ${cause}.`, fix, undefined, unknown.headers);
}

/** The holder of an application's token has no key, and never chose permissions. */
export const demandOfCaller: Dialect["demand"] = (key, permission) => {
  if (holds(key, permission)) return;
  // A key that may delete a whole application may erase a part of it. Organizations' tokens rely on that.
  if (permission === "erasure:manage" && key.tenant_id === null && holds(key, "tenants:manage")) return;
  if (!isOfPortal(key)) return demand(key, permission);
  const [cause, fix] = !permission.startsWith("webhooks:")
    ? ["it is the token of one application", "Use an API key, or an organization's token."]
    : holds(key, "webhooks:operate")
    ? ["it only resends, tests and enables", "Get one with a key that has webhooks:manage."]
    : ["it is read-only", "Get one from the portal call without readOnly, and with all capabilities."];
  throw new ApiError("permission_denied", `Cannot do this with this token: ${cause}.`, fix);
};
