/** Reads a service's configuration as a file. Entries are sorted, and defaults are left out. */
import { isDeepStrictEqual } from "node:util";
import type { FieldError } from "../../lib/errors.ts";
import type { ConfigShown, SectionName } from "../../routes/api/config/protocol.ts";
import type { Api } from "../api.ts";
import { differingFields, fieldsOf, listTypes } from "../types/registry.ts";
import { entriesOf, FIRST_LINE, isSingle, LAST_LINE } from "./entries.ts";
import { withLiteralMarks } from "./literal_references.ts";
import { readService } from "./service.ts";
import { withReferences } from "./variables.ts";

type Fields = Record<string, unknown>;

export interface Exported {
  document: Fields;
  /** The names that the document refers to. */
  variables: string[];
  warnings: FieldError[];
}

const pick = (fields: Fields, names: string[]): Fields =>
  Object.fromEntries(names.map((name) => [name, fields[name]]));

export async function exportConfig(api: Api, sections: readonly SectionName[]): Promise<Exported> {
  const service = await readService(api), variables = new Set<string>();
  const document: Fields = {}, warnings: FieldError[] = [];
  for (const section of sections) {
    if (section === "payload_versions") {
      const list = service[section];
      if (list || sections.length === 1) {
        document[section] = list?.versions ?? [];
      }
      continue;
    }
    // Without sources, the file has no such section, so `--prune` deletes none that is added later.
    const stored: Fields = section === "types" || section === "policies" ? {} : service[section] ?? {};
    if (section === "sources" && Object.keys(stored).length === 0 && sections.length > 1) continue;
    const content = section === "types"
      ? await exportTypes(api, service)
      : section === "policies"
      ? await exportPolicies(api, service, warnings)
      : pick(stored, Object.keys(stored).filter((name) => stored[name] !== null));
    const entries = entriesOf(section, content).sort((a, b) => a.name < b.name ? -1 : 1)
      .map((entry) => withLiteralMarks(withReferences(entry, variables)));
    document[section] = isSingle(section)
      ? entries[0]?.settings ?? {}
      : Object.fromEntries(entries.map(({ name, settings }) => [name, settings]));
  }
  return { document, variables: [...variables], warnings };
}

async function exportTypes(api: Api, { scope }: ConfigShown): Promise<Fields> {
  const own = [...await listTypes(api, "/v1/event-types", true)].filter(([, type]) => type.scope === scope);
  return Object.fromEntries(
    own.map(([name, type]) => [name, pick(fieldsOf(type), differingFields(fieldsOf(type), {}))]),
  );
}

/** A partner's tenants belong to that partner's configuration. */
async function exportPolicies(
  api: Api,
  { scope, default_policy }: ConfigShown,
  warnings: FieldError[],
): Promise<Fields> {
  const all = await api.list("/v1/tenants", {}, Infinity), policies = new Map<string, Fields>();
  const tenants = all.filter(({ partner_id }) => scope === "partner" || partner_id === null);
  const taken = new Set(tenants.flatMap(({ external_id, svix_id }) => [external_id, svix_id]));
  for (const { id, external_id, svix_id, slug, policy } of tenants) {
    const set = Object.keys(default_policy).filter((name) =>
      !isDeepStrictEqual(policy[name], default_policy[name])
    );
    const name = external_id ?? svix_id ?? (taken.has(slug) ? null : slug);
    if (set.length === 0) continue;
    if (name !== null) policies.set(name, pick(policy, set));
    else {warnings.push({
        path: id,
        message: "is left out, because its slug is another tenant's id: give it an external_id",
      });}
  }
  return Object.fromEntries(policies);
}

/** The text of the file, without a final line break. */
export async function formatConfig(document: Fields, isJson: boolean): Promise<string> {
  if (isJson) return JSON.stringify(document, null, 2);
  const { writeYaml } = await import("../files/write_yaml.ts");
  const sections = Object.entries(document).map(([name, content]) => writeYaml({ [name]: content }));
  return [`${FIRST_LINE}\n`, ...sections, LAST_LINE].join("\n");
}
