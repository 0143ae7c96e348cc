/**
 * A sign-in that is in progress at the identity provider. All of it is in one cookie, so any instance can finish it, and a
 * stranger causes no write. Each tab has a cookie of its own.
 *
 *   pm_sso_<start of state>=<random token>.<expiry, Unix ms>.<page to return to, base64url>[.retry]
 *
 * State, nonce and code verifier are MACs of the cookie's value.
 */
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { newToken } from "../../../actors/accounts/portal/portal.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { Flow } from "../../../lib/oidc/client.ts";
import type { OpenContext } from "../table.ts";
import type { CookieName } from "./cookies.ts";

export const START_PATH = "/console/sign-in/sso", CALLBACK_PATH = "/console/sign-in/callback";
export const FLOW_MS = 10 * MINUTE_MS;
/** Together, these keep the Cookie header below the 8 KB that proxies accept. */
const MAX_FLOWS = 5, MAX_NEXT_BYTES = 800;

type Browser = Pick<OpenContext, "services" | "cookies">;

const cookieName = (state: string): CookieName => `sso_${state.slice(0, 10)}`;

function flowOf({ services: { config } }: Browser, cookie: string): Flow {
  const derive = (label: string): string =>
    createHmac("sha256", config.hashKey).update(`oidc-${label}:${cookie}`).digest("hex");
  return {
    redirectUri: config.consoleUrl + CALLBACK_PATH,
    state: derive("state"),
    nonce: derive("nonce"),
    codeVerifier: derive("verifier"),
    omitsGroupsScope: cookie.endsWith(".retry"),
  };
}

/** Sets the flow's cookie, and removes the oldest ones beyond the limit. */
export function startFlow(c: Browser, next: string, omitsGroupsScope: boolean = false): Flow {
  const page = [next, next.split("?")[0]!].find((text) => Buffer.byteLength(text) <= MAX_NEXT_BYTES) ?? "";
  const cookie = [
    newToken(c.services.random),
    c.services.now() + FLOW_MS,
    Buffer.from(page).toString("base64url"),
    ...omitsGroupsScope ? ["retry"] : [],
  ].join(".");
  const flow = flowOf(c, cookie),
    others = [...c.cookies.tokens.keys()].filter((name) => name.startsWith("sso_"));
  for (const name of others.slice(0, 1 - MAX_FLOWS)) c.cookies.set(name, "", 0);
  c.cookies.set(cookieName(flow.state), cookie, FLOW_MS);
  return flow;
}

/** Removes the flow's cookie. Null: this browser did not start a flow with that state, or the flow has expired. */
export function takeFlow(c: Browser, state: string): (Flow & { next: string }) | null {
  const cookie = c.cookies.tokens.get(cookieName(state));
  if (cookie === undefined) return null;
  c.cookies.set(cookieName(state), "", 0);
  const flow = flowOf(c, cookie), [, expiry, page = ""] = cookie.split(".");
  const isValid = flow.state === state && Number(expiry) > c.services.now();
  return isValid ? { ...flow, next: Buffer.from(page, "base64url").toString() } : null;
}
