/** An endpoint's `catch_up` setting: what may be given, and how it is stored. */
import * as z from "zod";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";

export const catchUpSetting = {
  catch_up: z.boolean("must be true or false").meta({
    description: "Whether waiting retries are sent early when the endpoint succeeds again after an outage. " +
      "They use up no scheduled attempt. Default: true.",
  }),
};

export function withCatchUp(row: EndpointRow, given: boolean | undefined): EndpointRow {
  if (given === undefined) return row;
  const { catch_up: _, ...rest } = row;
  if (given) return rest;
  return { ...rest, catch_up: false };
}
