/** The service's settings and its store, for the commands that need a whole host. */
import { realIds } from "../lib/runtime/ports.ts";
import { type OpenedStore, openStoreIn } from "../lib/store/open_store.ts";
import type { ProcessHost } from "../service/host.ts";
import { type ParsedConfig, readSettings } from "../lib/settings/config.ts";
import { ignoredParameterNotices } from "../lib/postgres/url/notices.ts";
import { visible } from "../clients/cli/text.js";
import type { Line } from "./command.ts";
import { refuseStoreConflict } from "./target_conflict.ts";

/** @param path as in `PM_STORE` @throws OpenStoreError */
export const openStore = (
  host: ProcessHost,
  path: string,
  { mustExist = false } = {},
): Promise<OpenedStore> => openStoreIn(host.storage, path, { ...host, ids: realIds(host.now), mustExist });

/** @throws ConfigError, or Refused if the env file and the shell name different stores */
export function settingsOf(line: Line): ParsedConfig {
  refuseStoreConflict(line);
  return readSettings(line.host.env(), line.host);
}

/** Says which parameters of a PostgreSQL URL have no effect. With `--json` standard error is for the error alone. */
export function noteIgnoredParameters(line: Line, ...urls: string[]): void {
  if (line.json) return;
  for (const notice of ignoredParameterNotices(urls)) console.error(visible(notice));
}
