/** The checks of the SDK suite notice a broken response. */
import assert from "node:assert/strict";
import type { Json } from "../../api/support.ts";
import { documentViolations, rowViolations } from "./contracts.ts";
import type { Recorded } from "./recorder.ts";

const json = (schema: Json) => ({ content: { "application/json": { schema } } });
const DOCUMENT = {
  paths: {
    "/api/v1/app": {
      post: {
        responses: { 201: json({ $ref: "#/components/schemas/App" }), 404: json({ required: ["code"] }) },
      },
    },
  },
  components: {
    schemas: {
      App: {
        required: ["name"],
        properties: {
          id: { type: "string", pattern: "^app_" },
          name: { type: "string" },
          uid: { type: "string", nullable: true },
          rateLimit: { type: "integer", format: "uint16" },
          createdAt: { type: "string", format: "date-time" },
        },
      },
    },
  },
};
const AT = "2026-10-09T12:00:00.000Z";
const APP = {
  id: "app_1",
  name: "A",
  uid: null,
  metadata: {},
  rateLimit: 1,
  throttleRate: 1,
  createdAt: AT,
  updatedAt: AT,
};

Deno.test("a response that differs from its row or from a document is reported", () => {
  const table: [reason: string, status: number, body: Json, byRow: boolean, byDocument: boolean][] = [
    ["a correct one", 201, APP, false, false],
    ["a correct error", 413, { code: "c", detail: "d" }, false, false],
    ["a missing field", 201, { ...APP, name: undefined }, true, true],
    ["null where it is not allowed", 201, { ...APP, name: null }, true, true],
    ["another type where null is allowed", 201, { ...APP, uid: 1 }, true, true],
    ["an id of another form", 201, { ...APP, id: "ten_1" }, false, true],
    ["a number beyond its format", 201, { ...APP, rateLimit: 65_536 }, false, true],
    ["a time without a zone", 201, { ...APP, createdAt: AT.slice(0, -1) }, false, true],
    ["another status", 202, APP, true, true],
    ["an error of /v1", 413, { error: { code: "c" } }, true, true],
  ];
  for (const [reason, status, body, ...expected] of table) {
    const text = JSON.stringify(body), contentType = "application/json";
    const response: Recorded = { method: "POST", path: "/api/v1/app/", status, contentType, text };
    const found = [rowViolations(response), documentViolations([DOCUMENT], response)];
    assert.deepEqual(found.map(({ length }) => length > 0), expected, `${reason}: ${found}`);
  }
});
