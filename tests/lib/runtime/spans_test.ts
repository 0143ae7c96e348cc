/** Spans without an exporter, and their trace ids. */
import assert from "node:assert/strict";
import type { EventKey } from "../../../lib/ids.ts";
import { makeSpans, traceIdOf } from "../../../lib/runtime/spans.ts";

Deno.test("spans: without an exporter there are none to call", () => {
  assert.equal(makeSpans(), null);
});

Deno.test("spans: the trace id of an event is its ULID in hexadecimal", () => {
  assert.equal(traceIdOf("01ARZ3NDEKTSV4RRFFQ69G5FAV" as EventKey), "01563e3ab5d3d6764c61efb99302bd5b");
  assert.equal(traceIdOf("00000000000000000000000001" as EventKey), "0".repeat(31) + "1");
});
