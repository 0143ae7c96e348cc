/** What an endpoint's requests look like: the envelope or the data alone, and whether `svix-*` headers are added. */
import * as z from "zod";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { flagSettings } from "./booleans.ts";
import { setting, withColumn } from "./setting.ts";

const bodyForm = z.enum(["envelope", "data"], 'must be "envelope" or "data"').meta({
  description:
    "`data`: a request's body is the event's data alone, byte for byte. A change applies from the next " +
    "attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another.",
});

export const body = setting({
  label: "Request body",
  traits: { audit: "value", change: "format", feature: "request_format", kinds: "body", since: null },
  given: bodyForm.optional(),
  apply: (row, form = row.body) => withColumn(row, "body", form === "data" ? form : undefined),
  shown: bodyForm,
  show: (row) => requestFormatOf(row).body,
  default: "envelope",
  plain: {
    section: "format",
    help:
      "With the data alone, the header webhook-event-type names the type. A change also applies to retries.",
    choices: { envelope: "Envelope: id, type and data", data: "The data alone" },
    option: {
      value: "FORM",
      about: "send the envelope, or the event's data alone (default: the tenant's, else envelope)",
      choices: bodyForm.options,
    },
    line: "body",
  },
});

/** Both settings, as an attempt shows them. */
export const requestFormat = { body: bodyForm, svix_headers: flagSettings.svix_headers.shown! };

export const requestFormatOf = (
  row: Pick<EndpointRow, "body" | "svix_headers">,
): { body: "envelope" | "data"; svix_headers: boolean } => ({
  body: row.body ?? "envelope",
  svix_headers: row.svix_headers ?? false,
});
