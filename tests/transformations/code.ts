/** Transformations as text, and what the sandbox makes of them. It loads on every runtime. */
import { type Made, runCode } from "../../actors/delivery/transform/output.ts";
import type { Sandbox } from "../../lib/runtime/ports.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { patientSandbox } from "../support/sandbox.ts";
import { eventually } from "../support/within.ts";

export const returning = (made: string): string => `export default (event) => (${made});`;
export const orderOf = (code: string) => ({ code, event: "{}", maxBytes: 100 });

/** What code makes of an event, once the machine has had time for it. */
export function madeBy(code: string, event: unknown = {}, sandbox: Sandbox = patientSandbox): Promise<Made> {
  const endpoint = { id: "whk_1", tenant_id: "ten_1" } as unknown as EndpointRow;
  const envelope = new TextEncoder().encode(JSON.stringify(event));
  return eventually("the code has had its time", () => runCode(sandbox, { endpoint, code, envelope }));
}

export const textOf = (made: Made): string =>
  "error" in made ? made.error : new TextDecoder().decode(made.body);
