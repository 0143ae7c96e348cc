/** Turns the declaration of a flag (`lib/store/rows/endpoint_flags.ts`) into a whole setting. */
import * as z from "zod";
import { type Flag, type FlagName, FLAGS } from "../../../../lib/store/rows/endpoint_flags.ts";
import { type Setting, withColumn } from "./setting.ts";

type BooleanSetting = Setting<z.ZodOptional<z.ZodBoolean>, z.ZodOptional<z.ZodBoolean>>;

const STATES = new Map([["on", true], ["true", true], ["off", false], ["false", false]]);

/** All of a boolean setting but how it is stored. */
export function booleanSetting(name: string, flag: Flag): BooleanSetting {
  const { label, help, section = "general", choices = { off: "Off", on: "On" } } = flag;
  const usual = `${help.replace(/\.$/, "")} (default ${flag.default ? "on" : "off"})`;
  const { value = "STATE", about = usual, line = name.replaceAll("_", " ") } = flag.option ?? {};
  const shown = z.boolean("must be true or false").meta({
    description: flag.api ?? `${help} Default: ${flag.default}.`,
  });
  const option = { value, about, choices: ["on", "off"] };
  return {
    label,
    traits: { audit: "value", ...flag.traits },
    create: shown.optional(),
    update: shown.optional(),
    shown,
    default: flag.default,
    plain: { section, help, choices, parse: (text) => STATES.get(text), option, line },
  };
}

function flagSetting(name: FlagName, flag: Flag): BooleanSetting {
  return {
    ...booleanSetting(name, flag),
    apply(row, value: boolean | undefined) {
      // An unchanged flag that is on by default keeps its place among the stored properties.
      if (value === undefined && flag.default) return row;
      const isOn = value ?? row[name] ?? flag.default;
      return withColumn(row, name, isOn === flag.default ? undefined : isOn);
    },
    show: (row) => row[name] ?? flag.default,
  };
}

export const flagSettings = Object.fromEntries(
  Object.entries(FLAGS).map(([name, flag]) => [name, flagSetting(name as FlagName, flag)]),
) as Record<FlagName, BooleanSetting>;
