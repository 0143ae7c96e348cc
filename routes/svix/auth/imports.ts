/** Gives a platform-level caller its view of the applications that were imported with partners' keys. */
import type { Environments } from "../../../actors/accounts/tenants/imports/environments.ts";
import {
  ImportView,
  type KeyWithView,
  type Organization,
} from "../../../actors/accounts/tenants/imports/import_view.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { Uses } from "../../server/table.ts";

/** By organization. They end with the cached environments that they were computed from. */
const VIEWS = new WeakMap<Environments, Map<string | undefined, ImportView>>();

/** @param organization null for an API key */
export async function withImportView(
  services: Uses<"environments">,
  key: KeyRow,
  organization: Organization | null,
): Promise<KeyWithView> {
  const environments = key.level === "platform" ? await services.environments.read() : null;
  if (environments === null) return key;
  if (!VIEWS.has(environments)) VIEWS.set(environments, new Map());
  const views = VIEWS.get(environments)!, id = organization?.id;
  if (!views.has(id)) views.set(id, new ImportView(environments, organization));
  return { ...key, importView: views.get(id)! };
}
