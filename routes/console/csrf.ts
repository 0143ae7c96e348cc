/**
 * Refuses forged requests. Every form carries a MAC of the visitor's own cookie, which another site can
 * neither read nor guess. And a POST must come from a page of this host.
 */
import { createHmac } from "node:crypto";
import { ApiError } from "../../lib/errors.ts";
import { isSameDigest } from "../../lib/signing/constant_time.ts";

export const CSRF_FIELD = "csrf";

/** The token in the forms of the browser that has this cookie. */
export const csrfToken = (cookie: string, hashKey: Uint8Array): string =>
  createHmac("sha256", hashKey).update(`console-csrf:${cookie}`).digest("base64url");

/**
 * Looks at what is known before the form itself is read.
 * @param expected the token of this browser's forms; null when it has none
 * @param consoleUrl where people open the console, for a proxy in front that changes the Host
 * @throws ApiError 403 when the request is not from a page of ours
 */
export function demandOwnPage(
  request: Request,
  expected: string | null,
  consoleUrl: string | null,
): asserts expected is string {
  if (expected === null || !fromHere(request, consoleUrl)) throw forged();
}

/** @throws ApiError 403 when the form does not carry the token */
export function demandOwnForm(form: URLSearchParams, expected: string): void {
  if (!isSameDigest(form.get(CSRF_FIELD) ?? "", expected)) throw forged();
}

const forged = () =>
  new ApiError(
    "permission_denied",
    "Cannot do this: the form is not from this session.",
    "Go back, reload the page and submit it again.",
  );

/**
 * Over TLS and to this machine, browsers send `Sec-Fetch-Site`, and it decides. Else the Origin decides, by
 * its host alone: a proxy in front may end TLS, and then the schemes differ.
 */
function fromHere(request: Request, consoleUrl: string | null): boolean {
  const site = request.headers.get("sec-fetch-site");
  if (site !== null) return site === "same-origin";
  const origin = request.headers.get("origin");
  if (origin === null || !URL.canParse(origin)) return false;
  const { host } = new URL(origin);
  return host === (request.headers.get("host") ?? new URL(request.url).host) ||
    origin === URL.parse(consoleUrl ?? "")?.origin;
}
