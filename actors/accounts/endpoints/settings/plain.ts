/**
 * The plain settings of an endpoint: those that are stored as they are given. Each is a column of its row under the same name, and
 * null where it is not set. The API's bodies and answers, creating and changing go by this list.
 *
 * A new setting needs three things: its column (`endpointRow` in `lib/store/rows/endpoints.ts`, `.nullish()` because older rows lack it), its
 * bounds here, and its words for people (`routes/console/pages/endpoint/plain_settings.tsx`).
 */
import * as z from "zod";
import {
  endpointRow,
  MAX_ENDPOINT_DESCRIPTION_CHARS,
  MAX_PER_SECOND,
  MIN_PER_SECOND,
} from "../../../../lib/store/rows/endpoints.ts";
import { multilineText } from "../../../../lib/text/text_schemas.ts";

/** What may be given. */
export const settings = {
  description: multilineText(MAX_ENDPOINT_DESCRIPTION_CHARS).nullable(),
  max_per_second: z.number("must be a number such as 1000 or 0.5").min(
    MIN_PER_SECOND,
    `must be at least ${MIN_PER_SECOND}`,
  ).max(MAX_PER_SECOND, `must be at most ${MAX_PER_SECOND}`).nullable().meta({
    description: "Requests a second, over all instances. It may be a fraction: 0.5 is 30 a minute.",
  }),
  ordering: z.enum(["owner"]).nullable().meta({
    description:
      "`owner`: an owner's next event is sent when the previous one has ended. Other owners are not blocked.",
  }),
  on_dead: z.enum(["continue", "stop"]).nullable().meta({
    description:
      "With `ordering`. `stop`: a dead or missed event stops its owner until it is sent again or skipped. Otherwise the next one is sent.",
  }),
};

export type SettingName = keyof typeof settings;
export type EndpointSettings = { [K in SettingName]: z.output<(typeof settings)[K]> };

export const settingNames = Object.keys(settings) as SettingName[];

/** What an answer holds: the columns, whose schemas have no bounds, so that a value from before a change of bounds fits too. */
export const settingsShown = Object.fromEntries(
  settingNames.map((name) => [name, z.nonoptional(endpointRow.shape[name])]),
);

/** All settings, each from the first of `sources` that has it. */
export function settingsOf(...sources: Partial<EndpointSettings>[]): EndpointSettings {
  const valueOf = (name: SettingName) =>
    sources.map((source) => source[name]).find((value) => value !== undefined) ?? null;
  return Object.fromEntries(settingNames.map((name) => [name, valueOf(name)])) as EndpointSettings;
}
