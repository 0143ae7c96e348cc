/** Whether code may be stored: it loads, and every release on the store can run it (U1). */
import { invalidRequest } from "../../../lib/errors.ts";
import type { Sandbox } from "../../../lib/runtime/ports.ts";
import {
  allowsVersion,
  RECEIVER_SETTINGS_VERSION,
  requireVersion,
  type StoreFormat,
} from "../../../lib/store/formats.ts";
import { type Run, runCodeNow } from "./output.ts";
import { ownCodeRefused } from "./own_code.ts";

/**
 * @param path of the request's field that holds the code
 * @throws ApiError 400, 409, 503
 */
export async function checkCode(
  d: { schema?: StoreFormat; sandbox: Sandbox },
  run: Omit<Run, "envelope">,
  path: string,
): Promise<void> {
  const onFeature = run.lenient || allowsVersion(d.schema, RECEIVER_SETTINGS_VERSION)
    ? undefined
    : (name: string) => requireVersion(d.schema, RECEIVER_SETTINGS_VERSION, `code that uses ${name}`);
  const loaded = await runCodeNow(d.sandbox, { ...run, envelope: null, onFeature });
  if ("refused" in loaded) throw ownCodeRefused(d.sandbox, path);
  if ("error" in loaded) throw invalidRequest([{ path, message: `does not load: ${loaded.error}` }]);
}
