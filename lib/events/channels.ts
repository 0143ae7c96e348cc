/**
 * Channels: names such as `project_7` that a producer puts on an event, and that an endpoint subscribes to.
 * These are the schemas of what may be given. The matching rule is in `match.ts`.
 */
import * as z from "zod";

/** Of one event, and of one endpoint. */
export const MAX_CHANNELS = 10;
export const MAX_CHANNEL_CHARS = 128;

/** No name has a comma or a space, so either can separate names in an index row, a form or a command. */
export const channelName: z.ZodString = z.string("must be a string")
  .min(1, { error: "must not be empty", abort: true })
  .max(MAX_CHANNEL_CHARS, { error: `must be at most ${MAX_CHANNEL_CHARS} characters`, abort: true })
  .regex(/^[A-Za-z0-9_.:+-]+$/, "may only contain A-Z, a-z, 0-9 and - _ . : +");

const names = z.array(channelName, 'must be a list of names, such as ["project_7"]')
  .max(MAX_CHANNELS, `must hold at most ${MAX_CHANNELS} channels`);

/** Zod checks every item before the length. One item too many is enough to refuse a list of any length (L1). */
const shortened = (value: unknown): unknown =>
  Array.isArray(value) ? value.slice(0, MAX_CHANNELS + 1) : value;

export const eventChannels: z.ZodType<string[] | null | undefined> = z.preprocess(shortened, names).nullish()
  .meta({
    description:
      "Names such as `project_7`. An endpoint with `channels` gets the event only if they have one in common. " +
      "They are not part of the envelope.",
  });

/** An empty list is refused: it reads as "no event", and would mean every event. */
export const endpointChannels: z.ZodOptional<z.ZodType<string[] | null>> = z.preprocess(
  shortened,
  names.min(1, "must hold a channel, or be null for all events"),
).nullish().meta({
  description: "Only events with one of these channels are sent. Null: events with any channel or none.",
});

/** An endpoint's channels in a query: `project_7,eu`. */
export const channelsText: z.ZodString = z.string().max(MAX_CHANNELS * (MAX_CHANNEL_CHARS + 1), {
  abort: true,
})
  .refine(
    (text) => names.safeParse(shortened(text.split(","))).success,
    `must be up to ${MAX_CHANNELS} names of A-Z, a-z, 0-9 and - _ . : +, separated by commas`,
  );

/** Channels as rows hold them: each once, in the given order. Undefined: none. */
export const storedChannels = (given: readonly string[] | null | undefined): string[] | undefined =>
  given?.length ? [...new Set(given)] : undefined;

/** The length of the names with a separator each. Names are ASCII, so it is also their size in bytes. */
export const channelChars = (channels: readonly string[] | null | undefined): number =>
  channels ? channels.reduce((sum, name) => sum + name.length + 1, 0) : 0;
