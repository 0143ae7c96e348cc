/** The options and the lines of `show` that come from the declarations of an endpoint's plain settings. */
import type { PlainSettings } from "../../../../actors/accounts/endpoints/settings/all.ts";
import { isUnreadable } from "../../../../actors/accounts/endpoints/settings/setting.ts";
import { CommandLineError } from "../../../command.ts";
import type { OptionGroup, ShownLine } from "../option_group.ts";

/** @param ownLines come before the lines of the declarations */
export function plainOptions(settings: PlainSettings, ownLines?: OptionGroup["show"]): OptionGroup {
  const all = Object.entries(settings).map(([field, setting]) => {
    const { name = field.replaceAll("_", "-"), sets, example, ...option } = setting.plain.option!;
    return { ...setting, field, name, sets, example, option };
  });
  return {
    options: Object.fromEntries(all.map(({ name, option }) => [name, option])),
    unset: Object.fromEntries(all.flatMap((one) => one.default === undefined ? [[one.name, one.field]] : [])),
    fields: (line) =>
      Object.fromEntries(all.map(({ field, name, sets, example, update, plain: { parse } }) => {
        const text = sets === undefined ? line.text(name) : line.has(name) ? sets : undefined;
        if (text === undefined || parse === undefined) return [field, text];
        const value = parse(text) ?? { problem: update?.safeParse(text).error?.issues[0]?.message };
        if (!isUnreadable(value)) return [field, value];
        throw new CommandLineError(`--${name} ${value.problem}${example ? `, such as ${example}` : ""}`);
      })),
    show: (webhook) => [
      ...ownLines?.(webhook) ?? [],
      ...all.flatMap(({ field, plain: { line }, default: usual }): ShownLine[] => {
        const value = webhook[field], state = value === usual ? null : value ? "on" : "off";
        return line ? [[line, typeof value === "boolean" ? state : value]] : [];
      }),
    ],
  };
}
