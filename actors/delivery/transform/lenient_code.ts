/** Code that an earlier release stored keeps its rules (`output.ts`) when it is saved again, gone back to or tried out. */
import type { EndpointId } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { transformationKeys } from "../../../lib/store/rows/transformations.ts";

export async function isLenientCode(kv: Kv, endpoint: EndpointId, code: string): Promise<boolean> {
  // The console's form sends other line ends than a file may have.
  const plain = (text: string): string => text.replaceAll("\r\n", "\n").trim(), wanted = plain(code);
  for await (const { value } of kv.list({ prefix: transformationKeys.transformationsOf(endpoint) })) {
    if (!value.strict && value.code !== null && plain(value.code) === wanted) return true;
  }
  return false;
}
