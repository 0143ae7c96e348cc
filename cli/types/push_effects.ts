/** What a push would break or erase of the registered types. Pure. */
import { erasedOfType } from "../config/erased.ts";
import { erasureRisks } from "../config/report.ts";
import { changedForms } from "../config/version_changes.ts";
import { type BreakingChange, breakingChanges, describeBreaking } from "./breaking/changes.ts";
import type { Definitions } from "./definition.ts";
import { fieldsOf, pushedFields, type Registered } from "./registry.ts";

export interface PushEffects {
  breaking: (BreakingChange & { type: string })[];
  erased: { type: string; fields: string[] }[];
}

/** @param inherited the types that a tenant has from above, which a type of its own replaces */
export function effectsOfPush(
  registered: Registered,
  pushed: Definitions,
  inherited: Registered,
): PushEffects {
  const effects: PushEffects = { breaking: [], erased: [] };
  for (const [type, definition] of pushed) {
    const old = registered.get(type);
    if (old === undefined) {
      const above = inherited.get(type),
        breaking = above ? breakingChanges(above.schema, definition.schema) : [];
      effects.breaking.push(...breaking.map((one) => ({ type, ...one })));
      continue;
    }
    const next = pushedFields(old, definition), { schemas } = old.details;
    const breaking = [
      ...breakingChanges(old.schema, definition.schema),
      ...changedForms(Object.keys(schemas ?? {}), schemas, next.schemas),
    ];
    effects.breaking.push(...breaking.map((one) => ({ type, ...one })));
    const fields = erasedOfType(fieldsOf(old), next);
    if (fields.length > 0) effects.erased.push({ type, fields });
  }
  return effects;
}

export const risksOfPush = ({ breaking, erased }: PushEffects): string[] => [
  ...breaking.map((one) => `${one.type}: ${describeBreaking(one)}`),
  ...erased.flatMap(({ type, fields }) => erasureRisks(type, fields)),
];
