/** The recording client. It is the real client with another `fetch`, so it serializes exactly as the real one does. */
import { Pylota } from "../../index.js";
import { refuseSurplusArguments } from "../call_checks.js";
import { checkEvent, invalid, refusal } from "./event_rules.js";
import { randomId } from "./ids.js";

const SENDING_ROUTE = /^POST \/v1(?:\/tenants\/([^/]+)\/owners\/([^/]+))?\/events(\/batch)?$/;
const STATUSES = {
  invalid_request: 400,
  idempotency_conflict: 409,
  event_id_conflict: 409,
  needs_service: 400,
};

const sortedJson = (value) =>
  JSON.stringify(
    value,
    (_, part) =>
      part?.constructor === Object
        ? Object.fromEntries(Object.keys(part).sort().map((name) => [name, part[name]]))
        : part,
  );

export class RecordingPylota extends Pylota {
  #log = new EventLog();

  constructor() {
    refuseSurplusArguments("new RecordingPylota()", arguments, 0);
    const fetch = async (url, { method, headers, body }) => {
      const reply = this.#log.respond(
        `${method} ${new URL(url).pathname}`,
        headers.get("idempotency-key"),
        body,
      );
      const status = STATUSES[reply.error?.code] ?? 200;
      return new Response(JSON.stringify(reply), { status, headers: { "request-id": randomId("req") } });
    };
    super("pmk_test_recorder", { url: "http://recorder.invalid", retries: 0, fetch });
  }

  get sent() {
    return [...this.#log.events];
  }

  clear() {
    this.#log = new EventLog();
  }
}

/** Responds to the routes that send events, with the service's deduplication and sequence numbers. */
class EventLog {
  events = [];
  /** By idempotency key. */
  #requests = new Map();
  #tenantIds = new Map();
  /** By tenant and owner: the last sequence number, and the events by their `event_id`. */
  #owners = new Map();

  /**
   * @param {string} route `POST /v1/events`
   * @param {string | null} key the idempotency key
   * @param {string} text
   */
  respond(route, key, text = "null") {
    const match = SENDING_ROUTE.exec(route), earlier = this.#requests.get(key);
    if (match === null) {
      return refusal(
        "needs_service",
        `Cannot call ${route}: RecordingPylota only records events.`,
        'Use startService() of "pylota/testing" for this test.',
      );
    }
    if (earlier !== undefined) {
      return earlier.request === route + text ? earlier.reply : refusal(
        "idempotency_conflict",
        "Cannot accept the request: its idempotency key was used for another request.",
        "Use a new key for a new request.",
      );
    }
    const reply = this.#send(match, JSON.parse(text));
    if (!reply.error) this.#requests.set(key, { request: route + text, reply });
    return reply;
  }

  #send([, tenant, owner, batch], body) {
    const events = batch ? body?.events : [body];
    if (!Array.isArray(events) || events.length === 0) return invalid("events", "must be a list of events");
    if (owner === undefined) {
      const data = this.#appendEach(events, body?.in_order);
      return batch ? { data } : data[0];
    }
    // An owner's batch is accepted as a whole or not at all.
    const ids = { tenant: decodeURIComponent(tenant), owner: decodeURIComponent(owner) };
    const owned = events.map((event) => ({ ...event, ...ids })),
      refused = owned.map((event, i) => checkEvent(event) ?? this.#conflict(event, owned.slice(0, i))).find(
        Boolean,
      );
    if (refused) return refused;
    const data = owned.map((event) => this.#append(event));
    const sequence = Math.max(...data.map(({ event }) => event.sequence));
    return {
      owner: { tenant_id: this.#tenantId(ids.tenant), key: ids.owner, sequence },
      ...batch ? { data } : data[0],
    };
  }

  #appendEach(events, inOrder) {
    const blocked = new Set();
    return events.map((event) => {
      const owner = JSON.stringify([event?.tenant, event?.owner]), refused = checkEvent(event);
      if (refused && inOrder && event?.owner) blocked.add(owner);
      if (refused) return refused;
      if (!blocked.has(owner)) {
        return this.#conflict(event) ?? { tenant_id: this.#tenantId(event.tenant), ...this.#append(event) };
      }
      return refusal(
        "held_back",
        "Cannot accept the event: an earlier one of its owner was refused.",
        "Send both again.",
      );
    });
  }

  /** @param {object[]} [pending] the events before it in a batch that is not recorded yet */
  #conflict({ tenant, owner, event_id, type, data }, pending = []) {
    if (!event_id) return null;
    const first =
      this.#owners.get(JSON.stringify([this.#tenantId(tenant), owner]))?.byId.get(event_id)?.sent ??
        pending.find((other) => other.event_id === event_id);
    if (first === undefined || first.type === type && sortedJson(first.data) === sortedJson(data)) {
      return null;
    }
    return refusal(
      "event_id_conflict",
      `Cannot accept the event: its event_id belongs to an event with ${
        first.type === type ? "other data" : `the type ${first.type}`
      }.`,
      "Give each event an event_id of its own, and repeat an event with the same type and data.",
    );
  }

  #append(sent) {
    const { type, event_id = null } = sent, name = JSON.stringify([this.#tenantId(sent.tenant), sent.owner]);
    if (!this.#owners.has(name)) this.#owners.set(name, { sequence: 0, byId: new Map() });
    const owner = this.#owners.get(name);
    if (owner.byId.has(event_id)) return { event: owner.byId.get(event_id).event, duplicate: true };
    const event = { id: randomId("evt"), event_id, type, sequence: sent.owner ? ++owner.sequence : null };
    if (event_id !== null) owner.byId.set(event_id, { event, sent });
    this.events.push(
      Object.fromEntries(Object.entries(sent).filter(([name, value]) => value !== null || name === "data")),
    );
    return { event, duplicate: false };
  }

  #tenantId(given) {
    const name = given ?? "";
    if (!this.#tenantIds.has(name)) {
      this.#tenantIds.set(name, name.startsWith("ten_") ? name : randomId("ten"));
    }
    return this.#tenantIds.get(name);
  }
}
