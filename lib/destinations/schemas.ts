/** The API's `destination`, derived from the kinds that have a configuration. */
import * as z from "zod";
import type { Configuration } from "./kind.ts";
import { DESTINATION_KINDS } from "./kinds.ts";

export const CONFIGURATIONS: ReadonlyMap<string, Configuration> = new Map(
  Object.entries(DESTINATION_KINDS).flatMap(([name, { configuration }]) =>
    configuration ? [[name, configuration]] : []
  ),
);

export type Destination = { kind: string } & Record<string, unknown>;

const KIND_RULE = `must be one of ${
  [...CONFIGURATIONS.keys()].join(", ")
}. For a webhook or a chat, give url instead`;

function byKind(
  shapeOf: (configuration: Configuration) => z.ZodRawShape,
  object: typeof z.object = z.strictObject as never,
): z.ZodType<Destination> {
  const options = [...CONFIGURATIONS].map(([name, one]) =>
    object({ kind: z.literal(name), ...shapeOf(one) })
  );
  return z.discriminatedUnion("kind", options as [(typeof options)[number]], {
    error: ({ code }) => code === "invalid_union" ? KIND_RULE : undefined,
  });
}

export const destinationGiven = byKind(({ fields, credentials }) => ({
  ...fields.shape,
  ...credentials.shape,
}));

/** In a change, the fields that are left out stay. */
export const destinationChange = byKind(({ fields, credentials }) =>
  fields.extend(credentials.shape).partial().shape
);

/** Without the rules of input, so that a value from before a change of those rules fits too. */
export const destinationShown = byKind(
  ({ fields }) =>
    Object.fromEntries(
      Object.entries<z.ZodType>(fields.shape).map(([name, given]) => {
        const shown = isBoolean(given) ? z.boolean() : z.string();
        return [name, given.safeParse(null).success ? shown.nullable() : shown];
      }),
    ),
  z.object,
);

/** A field is a boolean or text. */
export function isBoolean(field: z.ZodType): boolean {
  return field.safeParse(true).success;
}
