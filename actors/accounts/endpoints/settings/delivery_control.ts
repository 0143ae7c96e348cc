/** An endpoint's `delivery_control` setting: what may be given, and how it is stored. */
import * as z from "zod";
import { COMPACT_VERSION, requireVersion, type StoreFormat } from "../../../../lib/store/versions/formats.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { EndpointPatch } from "./endpoint_patch.ts";

export const deliveryControlSetting = {
  delivery_control: z.boolean("must be true or false").meta({
    description:
      "Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, " +
      "and `disable` disables the endpoint. Default: false.",
  }),
};

export function withDeliveryControl(
  d: { schema?: StoreFormat },
  { delivery_control: before, ...row }: EndpointRow,
  { delivery_control: given }: EndpointPatch,
): EndpointRow {
  if (given) requireVersion(d.schema, COMPACT_VERSION, "delivery_control");
  return given ?? before ? { ...row, delivery_control: true } : row;
}
