/** The options and the lines of `show` that come from the declarations of an endpoint's plain settings. */
import type { PlainSettings } from "../../../../actors/accounts/endpoints/settings/all.ts";
import { CommandLineError } from "../../../command.ts";
import type { OptionGroup, ShownLine } from "../option_group.ts";

export function plainOptions(settings: PlainSettings): OptionGroup {
  const all = Object.entries(settings).map(([field, setting]) => {
    const { name = field.replaceAll("_", "-"), sets, ...option } = setting.plain.option;
    return { ...setting, field, name, sets, option };
  });
  return {
    options: Object.fromEntries(all.map(({ name, option }) => [name, option])),
    unset: Object.fromEntries(all.flatMap((one) => one.default === undefined ? [[one.name, one.field]] : [])),
    fields: (line) =>
      Object.fromEntries(all.map(({ field, name, sets, update, plain: { parse } }) => {
        const text = sets === undefined ? line.text(name) : line.has(name) ? sets : undefined;
        const value = text === undefined || parse === undefined ? text : parse(text);
        if (value !== null) return [field, value];
        throw new CommandLineError(`--${name} ${update?.safeParse(text).error?.issues[0]?.message}`);
      })),
    show: (webhook) =>
      all.flatMap(({ field, plain: { line }, default: usual }): ShownLine[] => {
        const value = webhook[field];
        if (!line) return [];
        return [[line, typeof value !== "boolean" ? value : value === usual ? null : value ? "on" : "off"]];
      }),
  };
}
