/** Decorates the generated methods of the routes, so that none ignores an argument or hides a rejected event. */
import { routesOf } from "../routes.js";
import { refuseRejected } from "./batch.js";
import { ownArguments, refuseSurplusArguments, refuseUnknownOptions } from "./call_checks.js";
import { checkForms } from "./extras.js";

/** The same methods, each of which only returns its HTTP method. The last argument of a POST is its options. */
const VERBS = /* @__PURE__ */ routesOf({ call: (verb) => verb, list: () => "GET" });

/** @param {{ call: Function, list: Function }} service */
export function checkedRoutesOf(service) {
  const call = (verb, path, request) =>
    verb === "POST" && ["events", "batch"].includes(path.at(-1))
      ? sendEvents(service, path, request)
      : service.call(verb, path, request);
  return checked(routesOf({ call, list: service.list }), VERBS, []);
}

/**
 * Gives the routes that send events the checks of `send` and `sendBatch`.
 * @param {{ call: Function }} service
 * @param {unknown[]} path
 * @param {{ body: any }} request
 */
async function sendEvents(service, path, request) {
  const { body } = request;
  for (const event of Array.isArray(body?.events) ? body.events : [body]) checkForms(event ?? {});
  const result = await service.call("POST", path, request);
  if (path.at(-1) === "batch") refuseRejected(result.data);
  return result;
}

/**
 * @param {any} member a method, or a group of members
 * @param {any} verbs the same member of `VERBS`
 * @param {string[]} path such as `["webhooks", "create"]`
 */
function checked(member, verbs, path) {
  if (typeof member !== "function") {
    return Object.fromEntries(
      Object.keys(member).map((name) => [name, checked(member[name], verbs[name], [...path, name])]),
    );
  }
  return (...all) => {
    const caller = `${path.join(".")}()`, given = ownArguments(all);
    refuseSurplusArguments(caller, given, member.length);
    if (verbs() === "POST") {
      refuseUnknownOptions(caller, given[member.length - 1], ["idempotencyKey"]);
    }
    return member(...given);
  };
}
