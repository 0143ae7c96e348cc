/**
 * CORS for application tokens, which browsers hold. A response to an API key has no CORS header, so a page cannot use
 * one. A preflight carries no token, and is always allowed. No cookie is involved, so any origin may call.
 */
import { isAppToken } from "../../../actors/accounts/sessions/app_tokens.ts";
import { bearerOf } from "../../server/auth.ts";
import { claimsApplication } from "./jwt.ts";

const ALLOWED = {
  "access-control-allow-origin": "*",
  "access-control-expose-headers": "request-id, retry-after",
};

const isForBrowsers = (token: string): boolean => isAppToken(token) || claimsApplication(token);

export function corsHeaders({ method, headers }: Request): Record<string, string> | null {
  if (!headers.has("origin")) return null;
  if (method !== "OPTIONS") return isForBrowsers(bearerOf(headers)) ? ALLOWED : null;
  return {
    "access-control-allow-origin": "*",
    "access-control-allow-methods": "GET, POST, PUT, PATCH, DELETE",
    // A wildcard would not cover Authorization, and each SDK version has headers of its own.
    "access-control-allow-headers": headers.get("access-control-request-headers") ?? "authorization",
    "access-control-max-age": "600",
    vary: "access-control-request-headers",
  };
}
