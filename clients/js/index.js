// @ts-self-types="./index.d.ts"
/** Sends events to a Pylota service, and verifies the webhooks that it sends. */
import { eventOf, fieldsOf, withTextIds } from "./internal/arguments.js";
import { refuseRejected } from "./internal/batch.js";
import { checkedRoutesOf } from "./internal/checked_routes.js";
import { checkForms } from "./internal/extras.js";
import { jsonOf } from "./internal/json.js";
import { refuseSurplusArguments, refuseUnknownOptions } from "./internal/call_checks.js";
import { Service } from "./service.js";

export { BatchError } from "./internal/batch.js";
export { stringify } from "./internal/json.js";
export { emit } from "./internal/postgres/emit.js";
export { PylotaError } from "./service.js";
export { challengeResponse, VerificationError, verify } from "./verify.js";

/** What the service takes in one request. */
const MAX_BATCH = 1_000;
const MAX_BATCH_BYTES = 1_000_000;
const CLIENT_OPTIONS = ["url", "timeoutMs", "totalMs", "retries", "fetch"];
/** The fields of `POST /v1/tenants/{tenant_id}/portal-links`. */
const PORTAL_OPTIONS = ["mode", "actor", "expires_in_minutes"];

export class Pylota {
  #service;

  constructor(key, options) {
    refuseSurplusArguments("new Pylota()", arguments, 2);
    refuseUnknownOptions("new Pylota()", options, CLIENT_OPTIONS);
    this.#service = new Service(key, options ?? {});
    Object.assign(this, checkedRoutesOf(this.#service));
  }

  async send(tenant, type, data, options) {
    refuseSurplusArguments("send()", arguments, 4);
    const event = { ...eventOf("send()", { tenant, type, data }, options), idempotencyKey: undefined };
    const request = { body: eventText(event), idempotencyKey: options?.idempotencyKey };
    return await this.#service.call("POST", ["v1", "events"], request);
  }

  async sendBatch(events) {
    refuseSurplusArguments("sendBatch()", arguments, 1);
    if (typeof events === "string" || (events?.[Symbol.iterator] ?? events?.length) === undefined) {
      throw new TypeError("Cannot call sendBatch(): its argument is not a list. Pass an array of events.");
    }
    const written = Array.from(events, textOrRefusal);
    const answers = await this.#sendAll(written.filter((one) => typeof one === "string"));
    let next = 0;
    const results = written.map((one) => typeof one === "string" ? answers[next++] : one);
    refuseRejected(results);
    return results;
  }

  async #sendAll(all) {
    const answers = [];
    for (const texts of batches(all)) {
      try {
        answers.push(...await this.#sendTexts(texts, performance.now() + this.#service.totalMs));
      } catch (error) {
        if (answers.length === 0) throw error;
        // Earlier events are accepted, and their answers must not be lost.
        while (answers.length < all.length) answers.push(refusalOf(error));
        break;
      }
    }
    return answers;
  }

  /** Sends the events of one request. Those that their tenant sends too fast go again when it is time, until `end`. */
  async #sendTexts(texts, end) {
    const body = `{"events":[${texts.join(",")}]}`;
    const { data } = await this.#service.call("POST", ["v1", "events", "batch"], { body });
    const early = [...data.keys()].filter((i) => data[i].error?.code === "rate_limited");
    const waitMs = 1_000 * Math.max(...early.map((i) => data[i].error.details.retry_after_seconds));
    if (early.length === 0 || performance.now() + waitMs >= end) return data;
    await new Promise((resume) => setTimeout(resume, waitMs));
    const again = this.#sendTexts(early.map((i) => texts[i]), end);
    const answers = await again.catch((error) => early.map(() => refusalOf(error)));
    for (const [n, i] of early.entries()) data[i] = answers[n];
    return data;
  }

  async portal(tenant, options) {
    refuseSurplusArguments("portal()", arguments, 2);
    // If `portal(tenant, "read")` were ignored, the link would allow more than was asked for.
    if (options === "read" || options === "operate") options = { mode: options };
    refuseUnknownOptions("portal()", options, PORTAL_OPTIONS);
    const given = PORTAL_OPTIONS.map((name) => [name, options?.[name]]);
    const { mode = "manage", ...fields } = Object.fromEntries(given);
    // A number from an environment variable is text.
    if (/^\d+$/.test(fields.expires_in_minutes)) {
      fields.expires_in_minutes = Number(fields.expires_in_minutes);
    }
    return await this.portalLinks.create(tenant, { mode, ...fields });
  }
}

const refusalOf = ({ code, message, fix, retryable, details }) => ({
  error: { code, message, fix, retryable, details },
});

/** What it does not know, such as `eventId`, goes out as well: the service refuses it and names it. */
function eventText(event) {
  const { tenant, type, data } = event;
  if (data === undefined) throw new TypeError(`Cannot send ${type}: its data is undefined.`);
  const fields = { tenant, type, data, ...fieldsOf(event) };
  checkForms(fields);
  return jsonOf(withTextIds({ ...fields, tenant: tenant ?? undefined }));
}

/** An event that cannot be sent is refused here, so that it stops no other. */
function textOrRefusal(event) {
  const refusal = (code, message, fix) => refusalOf({ code, message, fix, retryable: false, details: {} });
  let text;
  try {
    text = typeof event === "object" && event !== null ? eventText(event) : jsonOf(event ?? null) ?? "null";
  } catch (error) {
    return refusal("invalid_request", error.message, "Correct the event and send it again.");
  }
  if (text.length * 3 <= MAX_BATCH_BYTES || new TextEncoder().encode(text).length <= MAX_BATCH_BYTES) {
    return text;
  }
  return refusal(
    "payload_too_large",
    `Cannot send the event: it is over ${MAX_BATCH_BYTES} bytes.`,
    "Send a smaller event: put the content elsewhere and refer to it.",
  );
}

/** Events in requests that the service takes. */
function* batches(texts) {
  let batch = [], bytes = 0;
  for (const text of texts) {
    const size = new TextEncoder().encode(text).length + 1;
    if (batch.length === MAX_BATCH || batch.length > 0 && bytes + size > MAX_BATCH_BYTES) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(text);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}
