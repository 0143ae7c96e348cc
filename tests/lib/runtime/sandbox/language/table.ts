/** Tables of expressions, and what code that returns them sends. */
import assert from "node:assert/strict";
import { patientSandbox } from "../../../../support/sandbox.ts";
import { madeBy, textOf } from "../../../../actors/delivery/transform/code.ts";

/** `expected`: the body, `skipped`, or the error. A content type other than JSON's comes first, before a `|`. */
export type Row = [result: string, expected: string | RegExp];

/** @param data the event's data as JSON. The expressions see it as `d`. @param head precedes the code */
export async function check(data: string, rows: Row[], head = ""): Promise<void> {
  for (const [result, expected] of rows) {
    const code = `${head}export default (event) => { const d = event.data; return (${result}); }`;
    const made = await madeBy(code, `{"data":${data}}`, patientSandbox);
    const type = "headers" in made ? made.headers["content-type"] : undefined;
    const text = (type === undefined ? "" : `${type}|`) + textOf(made);
    if (typeof expected === "string") assert.equal(text, expected, result);
    else assert.match(text, expected, result);
  }
}

/** The same for expressions that are the body. */
export const checkBodies = (data: string, rows: Row[], head?: string): Promise<void> =>
  check(data, rows.map(([body, expected]) => [`{ body: ${body} }`, expected]), head);
