/** `node requests.mjs` calls each route's method of the release in both clients, and expects equal requests. */
import assert from "node:assert/strict";
import { Pylota as Current } from "pylota";
import { Pylota as Released } from "released";
import { routesOf } from "./node_modules/released/routes.js";

const ARGUMENTS = { body: {}, query: {}, options: { idempotencyKey: "once" } }, requests = [];

async function fetch(url, { method, body, headers }) {
  requests.push([method, String(url), body, new Headers(headers).get("idempotency-key") === "once"]);
  return Response.json({ data: [], next_cursor: null }, {
    headers: { "request-id": `req_${"0".repeat(26)}` },
  });
}

/** @param generated the same member without decorators, whose source names the parameters */
async function compare(generated, released, current, path) {
  if (typeof released !== "function") {
    for (const name of Object.keys(released)) {
      await compare(generated[name], released[name], current?.[name], `${path}.${name}`);
    }
    return;
  }
  assert.equal(typeof current, "function", `${path} is gone`);
  const given = (String(generated).split("=>")[0].match(/\w+/g) ?? []).map((name) => ARGUMENTS[name] ?? name);
  await released(...given);
  await current(...given);
  assert.deepEqual(requests.at(-1), requests.at(-2), path);
}

await compare(
  routesOf({}),
  ...[Released, Current].map((Client) => new Client("pmk_test_key", { url: "http://127.0.0.1", fetch })),
  "hooks",
);
assert.ok(requests.length > 200);
