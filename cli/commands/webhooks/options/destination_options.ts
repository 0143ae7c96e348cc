/** An endpoint's `destination` on the command line. Each field of each kind is an option, and each credential a secret. */
import type * as z from "zod";
import { CONFIGURATIONS, isBoolean } from "../../../../lib/destinations/schemas.ts";
import { type Json, openApi } from "../../../api.ts";
import { CommandLineError, type Line, type Option } from "../../../command.ts";
import { endpointPath } from "../common.ts";
import type { OptionGroup, ShownLine } from "../option_group.ts";
import { readSecret, secretOptions } from "../secret_option.ts";

const optionName = (field: string): string => field.replaceAll("_", "-");

/** Each field once, with its help. That names its kinds, unless all of them have it. */
function fieldsOf(part: "fields" | "credentials"): { name: string; schema: z.ZodType; about: string }[] {
  const all = [...CONFIGURATIONS].flatMap(([kind, configuration]) =>
    Object.entries<z.ZodType>(configuration[part].shape).map(([name, schema]) => ({ kind, name, schema }))
  );
  return Array.from(Map.groupBy(all, ({ name }) => name), ([name, uses]) => {
    const { schema } = uses[0]!,
      kinds = uses.length < CONFIGURATIONS.size ? uses.map(({ kind }) => kind).join(", ") : "destination";
    const text = schema.description!.replaceAll("`", "").replace(/\.$/, "");
    return { name, schema, about: `${kinds}: ${text[0]!.toLowerCase()}${text.slice(1)}` };
  });
}

const FIELDS = fieldsOf("fields"), CREDENTIALS = fieldsOf("credentials");

const OPTIONS: Record<string, Option> = Object.assign(
  {
    destination: {
      value: "KIND",
      about: "a queue or a bucket in place of --url",
      choices: [...CONFIGURATIONS.keys()],
    },
  },
  ...FIELDS.map(({ name, schema, about }) => ({
    [optionName(name)]: {
      value: "VALUE",
      about: schema.safeParse(undefined).success ? `${about}; '' restores that` : about,
      ...isBoolean(schema) && { about, value: "STATE", choices: ["on", "off"] },
    },
  })),
  ...CREDENTIALS.map(({ name, about }) => secretOptions(optionName(name), about)),
);

/** Of the endpoint that an update names. */
const storedKind = async (line: Line): Promise<string | undefined> =>
  line.args.length === 0
    ? undefined
    : (await openApi(line).call("GET", await endpointPath(line))).destination?.kind;

async function destinationOf(line: Line): Promise<Json | undefined> {
  const [first, second] = Object.keys(OPTIONS).filter((name) => line.text(name) !== undefined);
  if (first === undefined) return undefined;
  const kind = line.text("destination") ?? await storedKind(line);
  if (kind === undefined) {
    if (first === "source" && second === undefined) return undefined;
    throw new CommandLineError(`--${first} needs --destination with the destination's kind`);
  }
  const { fields, credentials } = CONFIGURATIONS.get(kind)!, destination: Json = { kind };
  for (const { name, schema } of FIELDS) {
    const text = line.text(optionName(name));
    if (text !== undefined) destination[name] = isBoolean(schema) ? text === "on" : text || null;
  }
  for (const { name } of CREDENTIALS) destination[name] = await readSecret(line, optionName(name));
  const foreign = Object.keys(destination).find((name) =>
    name !== "kind" && destination[name] !== undefined && !(name in fields.shape || name in credentials.shape)
  );
  if (foreign !== undefined) {
    throw new CommandLineError(`--${optionName(foreign)} is no option of --destination ${kind}`);
  }
  return destination;
}

const SOURCE = `only this source's events, as the provider's own requests; for ${OPTIONS.source!.about}`;

/** `--source` is a field of EventBridge. Without a destination, it is the endpoint's `source`. */
export const destinationOptions: OptionGroup = {
  options: { ...OPTIONS, source: { value: "VALUE", about: SOURCE } },
  async fields(line) {
    const destination = await destinationOf(line);
    return destination ? { destination } : { source: line.text("source") };
  },
  show: ({ destination }) =>
    Object.entries<Json>(destination ?? {}).map(([name, value]): ShownLine => [
      name === "kind" ? "destination" : name.replaceAll("_", " "),
      typeof value === "boolean" ? value ? "on" : "off" : value,
    ]),
};
