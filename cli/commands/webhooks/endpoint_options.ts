/** The options that `pmail webhooks create` and `update` share. A feature adds its `OptionGroup` to `GROUPS`. */
import type { Json } from "../../api.ts";
import { CommandLineError, type Line, type Option } from "../../command.ts";
import { authOptions } from "./options/auth_options.ts";
import { basicOptions } from "./options/basic_options.ts";
import { formatOptions } from "./options/format_options.ts";
import { labelOptions } from "./options/label_options.ts";
import type { OptionGroup, ShownLine } from "./option_group.ts";
import { rateOptions } from "./options/rate_options.ts";
import { retryOptions } from "./options/retry_options.ts";
import { tlsOptions } from "./options/tls_options.ts";
import { receiverOptions } from "./options/receiver_options.ts";

/** In the order of the help and of `show`. */
const GROUPS: readonly OptionGroup[] = [
  basicOptions,
  receiverOptions,
  formatOptions,
  rateOptions,
  retryOptions,
  authOptions,
  tlsOptions,
  labelOptions,
];

export const ENDPOINT_OPTIONS: Readonly<Record<string, Option>> = Object.fromEntries(
  GROUPS.flatMap(({ options }) => Object.entries(options)),
);

const UNSET_FIELDS = new Map(GROUPS.flatMap(({ unset }) => Object.entries(unset ?? {})));
const UNSET_NAMES = [...UNSET_FIELDS.keys()].join(", ");

export const UNSET: Option = { value: "NAME", about: `remove a setting: ${UNSET_NAMES}`, many: true };

/** The request body: only the fields that the command line sets or unsets. @throws CommandLineError, Refused */
export async function endpointFields(line: Line): Promise<Record<string, unknown>> {
  const body: Record<string, unknown> = {};
  for (const group of GROUPS) {
    for (const [field, value] of Object.entries(await group.fields(line))) {
      if (value !== undefined) body[field] = value;
    }
  }
  for (const name of line.all("unset").flatMap((names) => names.split(",")).map((name) => name.trim())) {
    const field = UNSET_FIELDS.get(name);
    if (field === undefined) throw new CommandLineError(`--unset must be one of ${UNSET_NAMES}`);
    if ((body[field] ?? null) !== null) throw new CommandLineError(`${name} cannot be both set and unset`);
    body[field] = null;
  }
  return body;
}

export const settingLines = (webhook: Json): ShownLine[] => GROUPS.flatMap((group) => group.show(webhook));
