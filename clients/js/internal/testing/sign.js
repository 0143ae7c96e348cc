/** Signs a request as the service does (Standard Webhooks, `v1`). */
import { jsonOf } from "../json.js";
import { hmac, parseKey } from "../signatures.js";
import { refuseUnknownOptions } from "../call_checks.js";
import { randomId } from "./ids.js";

const API_VERSION = "2026-10-01";
const TENANT_ID = `ten_${"0".repeat(26)}`;

export async function sign(secret, event, options = {}) {
  refuseUnknownOptions("sign()", options, ["id", "timestamp"]);
  const { timestamp } = options, id = options.id ?? event?.id ?? randomId("evt");
  if (!String(secret).startsWith("whsec_")) {
    throw new TypeError(
      "Cannot sign without a signing secret (whsec_…). Pass the one that the receiver uses.",
    );
  }
  const isBody = typeof event === "string";
  if (!isBody && (typeof event?.type !== "string" || event.data === undefined)) {
    throw new TypeError("Cannot sign this event: pass { type, data }, or the exact body as a string.");
  }
  const date = new Date(typeof timestamp === "number" ? timestamp * 1000 : timestamp ?? Date.now());
  const seconds = String(Math.floor(date.getTime() / 1000));
  if (!/^\d{1,12}$/.test(seconds)) {
    throw new TypeError("Cannot sign: timestamp must be a Date or Unix seconds.");
  }
  const body = isBody ? event : jsonOf({
    id,
    type: event.type,
    api_version: API_VERSION,
    occurred_at: date.toISOString(),
    tenant_id: TENANT_ID,
    identity_id: null,
    owner: null,
    sequence: null,
    test: undefined, // its place, if the event has it
    ...event,
  });
  const mac = await hmac(parseKey(secret).bytes, new TextEncoder().encode(`${id}.${seconds}.${body}`));
  const headers = {
    "content-type": "application/json",
    "webhook-id": id,
    "webhook-timestamp": seconds,
    "webhook-signature": `v1,${btoa(String.fromCharCode(...mac))}`,
    ...event.test === true && { "webhook-test": "true" },
  };
  return { method: "POST", headers, body };
}
