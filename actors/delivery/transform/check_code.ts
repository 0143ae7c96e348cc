/** Whether code may be stored: it must load. */
import { invalidRequest } from "../../../lib/errors.ts";
import type { Sandbox } from "../../../lib/runtime/ports.ts";
import { type Run, runCodeNow } from "./output.ts";
import { ownCodeRefused } from "./own_code.ts";

/**
 * @param path of the request's field that holds the code
 * @throws ApiError 400, 503
 */
export async function checkCode(
  sandbox: Sandbox,
  run: Omit<Run, "envelope">,
  path: string,
): Promise<void> {
  const loaded = await runCodeNow(sandbox, { ...run, envelope: null });
  if ("refused" in loaded) throw ownCodeRefused(sandbox, path);
  if ("error" in loaded) throw invalidRequest([{ path, message: `does not load: ${loaded.error}` }]);
}
