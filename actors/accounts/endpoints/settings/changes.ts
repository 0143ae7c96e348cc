/** Which settings an edit has changed, and what its audit row keeps of that. Pure. */
import type { MatchingBefore } from "../../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { settingList, type SettingName, SETTINGS } from "./all.ts";

/** The values are as a key sees them that may only read. A secret setting has none. */
export type SettingChange = { name: SettingName; from?: unknown; to?: unknown };

const isSameJson = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** Whether the endpoint shows another value than the setting's default. */
export const isSet = (name: SettingName, row: EndpointRow): boolean =>
  !isSameJson(SETTINGS[name].show?.(row, true), SETTINGS[name].show?.({} as EndpointRow, true));

/** Both rows have their whole URL. A secret that is given again counts as changed, because it is sealed anew. */
export const changedSettings = (old: EndpointRow, row: EndpointRow): SettingChange[] =>
  settingList.flatMap(([name, { show, secret, isSame = isSameJson }]): SettingChange[] => {
    if (show === undefined) return [];
    const looksSame = isSame(show(old, true) as never, show(row, true) as never);
    if (secret) return looksSame && old[secret] === row[secret] ? [] : [{ name }];
    return looksSame ? [] : [{ name, from: show(old, false), to: show(row, false) }];
  });

/** What a repair needs to tell which earlier events the endpoint matched. */
export function matchingBefore(old: EndpointRow, changes: readonly SettingChange[]): MatchingBefore {
  const rules = changes.map(({ name }) => name).filter((name) => SETTINGS[name].traits.change === "matching");
  return {
    enabled: old.enabled,
    updated_at: old.updated_at,
    ...rules.includes("events") && { events: old.events },
    ...rules.some((name) => name !== "events") && { other_rules: true },
  };
}
