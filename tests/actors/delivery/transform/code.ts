/** Transformations as text, and what the sandbox makes of them. It loads on every runtime. */
import type { Made } from "../../../../actors/delivery/transform/made.ts";
import { type Run, runCode } from "../../../../actors/delivery/transform/output.ts";
import type { Sandbox } from "../../../../lib/runtime/ports.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { patientSandbox } from "../../../support/sandbox.ts";
import { eventually } from "../../../support/within.ts";

export const returning = (made: string): string => `export default (event) => (${made});`;
export const orderOf = (code: string) => ({ code, event: "{}", maxBytes: 100 });

/** What code makes of an event, once the machine has had time for it. @param event a string is the event's JSON */
export function madeBy(
  code: string,
  event: unknown = {},
  sandbox: Sandbox = patientSandbox,
  how: Pick<Run, "onLogs"> = {},
): Promise<Made> {
  const endpoint = {
    id: "whk_1",
    tenant_id: "ten_1",
    url: "https://example.com/in",
  } as unknown as EndpointRow;
  const envelope = new TextEncoder().encode(typeof event === "string" ? event : JSON.stringify(event));
  return eventually(
    "the code has had its time",
    () => runCode(sandbox, { endpoint, code, envelope, ...how }),
  );
}

export const textOf = (made: Made): string =>
  "error" in made ? made.error : "skipped" in made ? "skipped" : new TextDecoder().decode(made.body);
