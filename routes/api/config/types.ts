/** The section `types`. The command compares the types itself, and sends only those that differ. */
import { checkedType, checkNewName } from "../../../actors/event_types/registry.ts";
import { typeNameProblem } from "../../../lib/events/type_names.ts";
import { TypeChanges, withExactTexts } from "../event_types/changes.ts";
import { typeDefinition } from "../event_types/schemas.ts";
import { checkName, parseSettings, type Section, UNCHANGED } from "./section.ts";

export const types: Section = {
  permissions: { diff: "events:read", apply: "events:write" },
  async plan(entry) {
    const { services, partner, name, settings, budget } = entry;
    checkName(typeNameProblem(name));
    const changes = new TypeChanges(entry, { tenant: null, partner });
    const isNew = await services.eventTypes.get(changes.whose, name) === null;
    if (settings === null) return isNew ? UNCHANGED : { action: "delete", write: () => changes.delete(name) };
    const given = await withExactTexts(
      { ...await parseSettings(typeDefinition, entry), name },
      settings,
      budget,
    );
    const warnings = [...(await checkedType(services, given, budget)).compiled.warnings];
    if (isNew) await checkNewName(services, changes.whose, name, "");
    return { action: isNew ? "create" : "update", warnings, write: () => changes.put(given) };
  },
};
