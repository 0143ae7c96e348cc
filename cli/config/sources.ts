/** Matches a file's sources with the service's. An entry's name alone does not identify one, because of its tenant. Pure. */
import { SOURCES_TENANT } from "../../actors/accounts/sources/default_tenant.ts";
import type { FieldError } from "../../lib/errors.ts";
import { type ConfigShown, type Entry, sourceAddress } from "../../routes/api/config/protocol.ts";
import { entriesOf, pathOf } from "./entries.ts";
import type { ConfigFile } from "./read_config.ts";

/** The name that means the same source without the entry's settings. */
function fullName(entry: Entry): string {
  const { name, tenant } = sourceAddress(entry.name, entry.settings);
  return tenant === SOURCES_TENANT ? name : `${name}@${tenant}`;
}

const declaredIn = (file: ConfigFile): Entry[] => file.entries.filter(({ section }) => section === "sources");
const storedNames = ({ sources = {} }: ConfigShown): string[] => entriesOf("sources", sources).map(fullName);

/** The entries that would delete the sources which the file omits. A file without the section omits none. */
export function unlistedSources(file: ConfigFile, service: ConfigShown): (Entry & { settings: null })[] {
  const declared = new Set(declaredIn(file).map(fullName));
  return storedNames(service).filter((name) => file.sections.includes("sources") && !declared.has(name))
    .map((name) => ({ section: "sources", name, settings: null }));
}

/** The faults that the dry run of each single source does not see. @param deleted what `--prune` would delete */
export function* sourceFaults(
  file: ConfigFile,
  service: ConfigShown,
  deleted: readonly Entry[],
): Generator<FieldError> {
  const stored = new Set(storedNames(service)), seen = new Set<string>();
  for (const entry of declaredIn(file)) {
    const name = fullName(entry), path = pathOf(entry);
    const replaced = deleted.find((one) => one.name.split("@")[0] === name.split("@")[0]);
    if (seen.has(name)) yield { path, message: "is the same source as an earlier entry" };
    else if (replaced && !stored.has(name)) {
      const { tenant } = sourceAddress(replaced.name, null);
      yield {
        path,
        message:
          `would replace the source of that name in the tenant "${tenant}", and so change its URL: name that tenant, or delete that source first`,
      };
    }
    seen.add(name);
  }
}

/** The fields of the request that carries this source. */
export function sourceOptions(file: ConfigFile, entry: Entry, prune: boolean): object {
  const { tenant } = sourceAddress(entry.name, entry.settings);
  const policy = file.entries.find(({ section, name }) => section === "policies" && name === tenant)
    ?.settings;
  return { prune, policy };
}
