// @ts-self-types="./verify.d.ts"
/**
 * Verifies a webhook (Standard Webhooks): the endpoint's key signed this very body, and lately.
 * It needs Web Crypto alone, so it runs in Node, Deno, Bun, browsers and workers.
 */
import { concat, signatureCheck } from "./internal/signatures.js";
import { VerificationError } from "./internal/verification_error.js";
import { checkVerifyOptions } from "./internal/verify_options.js";
import { refuseSurplusArguments } from "./internal/call_checks.js";

export { challengeResponse } from "./internal/signatures.js";
export { VerificationError } from "./internal/verification_error.js";

/** How far the sender's clock and this one may differ, as Standard Webhooks says. */
const TOLERANCE_S = 300;

export async function verify(secret, headers, rawBody, options) {
  refuseSurplusArguments("verify()", arguments, 4);
  checkVerifyOptions(options);
  const check = await signatureCheck(secret, options?.endpointId);
  const body = bytesOf(await rawBody);
  const [id, time, signatures] = headersOf(headers);
  checkTime(time, options?.toleranceSeconds ?? TOLERANCE_S);

  await check(signatures, concat(new TextEncoder().encode(`${id}.${time}.`), body));
  return eventOf(body);
}

/** The exact bytes. An object that a framework parsed has lost them. */
function bytesOf(body) {
  if (typeof body === "string") return new TextEncoder().encode(body);
  // Not `instanceof`: under Jest the body comes from another realm.
  if (body?.[Symbol.toStringTag] === "ArrayBuffer") return new Uint8Array(body);
  if (ArrayBuffer.isView(body)) return new Uint8Array(body.buffer, body.byteOffset, body.byteLength);
  throw new VerificationError(
    "parsed_body",
    "the body is parsed already, and the signature is over its text. Pass the raw text: `await request.text()` " +
      "instead of `await request.json()`, `await c.req.text()` in Hono. In Express use `pylota/express`, above " +
      "`express.json()`.",
  );
}

const NAMES = ["webhook-id", "webhook-timestamp", "webhook-signature"];
const SVIX_NAMES = ["svix-id", "svix-timestamp", "svix-signature"];

/** From `Headers`, from Node's `request.headers`, or from a plain object with names in any case. */
function headersOf(headers) {
  const get = typeof headers?.get === "function"
    ? (name) => headers.get(name)
    : (name) => Object.entries(headers ?? {}).find(([key]) => key.toLowerCase() === name)?.[1];
  const values = NAMES.map((name) => String(get(name) ?? ""));
  const missing = NAMES.filter((_, i) => values[i] === "");
  if (missing.length === 0) return values;
  const fromSvix = SVIX_NAMES.map((name) => String(get(name) ?? ""));
  if (!fromSvix.includes("")) return fromSvix;
  throw new VerificationError(
    "missing_header",
    `${
      missing.join(", ")
    } missing. Pass all headers of the request. If they are all there, no webhook service sent it.`,
  );
}

function checkTime(time, toleranceS) {
  if (!/^\d{1,12}$/.test(time)) {
    throw new VerificationError("malformed_timestamp", "webhook-timestamp is not Unix seconds.");
  }
  const age = Math.floor(Date.now() / 1000) - Number(time);
  if (age > toleranceS) {
    throw new VerificationError("too_old", `it was signed ${age} s ago. ${toleranceS} s are allowed.`);
  }
  if (-age > toleranceS) {
    throw new VerificationError(
      "too_new",
      `it was signed ${-age} s ahead of this machine's clock. Is the clock right?`,
    );
  }
}

function eventOf(body) {
  try {
    return JSON.parse(new TextDecoder().decode(body));
  } catch {
    throw new VerificationError("not_json", "the signature is valid, but the body is not JSON.");
  }
}
