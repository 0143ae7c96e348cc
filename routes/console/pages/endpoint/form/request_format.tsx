/** An endpoint's `body` and `svix_headers`: their fields in the form, and their rows in its settings. */
import {
  type RequestFormat,
  requestFormatOf,
} from "../../../../../actors/accounts/endpoints/settings/request_format.ts";
import type { EndpointRow } from "../../../../../lib/store/rows/endpoints.ts";
import type { Place } from "../../../reach.ts";
import type { Html } from "../../../table.ts";
import { described, Field } from "../../../ui.tsx";

type Name = keyof RequestFormat;
const NAMES: readonly Name[] = ["body", "svix_headers"];

export const FORMAT_LABELS: Record<Name, string> = { body: "Request body", svix_headers: "Header names" };

const CHOICES: Record<Name, Record<string, string>> = {
  body: { envelope: "Envelope: id, type and data", data: "The data alone" },
  svix_headers: { false: "webhook-*", true: "webhook-* and svix-*" },
};
const HINTS: Record<Name, string> = {
  body:
    "With the data alone, the header webhook-event-type names the type. A change also applies to retries.",
  svix_headers: "Receivers written for Svix read svix-id, svix-timestamp and svix-signature.",
};

/** The settings as a form holds them. Empty: the default of a new endpoint, and no change of another. */
export type FormatTexts = Record<Name, string>;

export const formatTexts = (textOf: (name: Name) => string): FormatTexts => ({
  body: textOf("body"),
  svix_headers: textOf("svix_headers"),
});

export const formatTextsOf = (row: EndpointRow): FormatTexts =>
  formatTexts((name) => String(requestFormatOf(row)[name]));

const BOOLEANS = new Map([["true", true], ["false", false]]);

/** As the API takes them. What is no choice goes as it is, for the API to refuse. */
export const formatBody = ({ body, svix_headers }: FormatTexts): Record<string, unknown> => ({
  ...body && { body },
  ...svix_headers && { svix_headers: BOOLEANS.get(svix_headers) ?? svix_headers },
});

export function FormatFields(
  { texts, place, error }: { texts: FormatTexts; place: Place; error: (name: string) => string | undefined },
): Html {
  const defaults = place.tenant?.policy.endpoint_defaults ?? requestFormatOf({});
  const chosen = formatTexts((name) => texts[name] || String(defaults[name]));
  return (
    <details class="group" open={NAMES.some((name) => chosen[name] !== String(defaults[name]))}>
      <summary>Request format</summary>
      <div class="form">
        {NAMES.map((name) => (
          <Field id={name} label={FORMAT_LABELS[name]} hint={HINTS[name]} error={error(name)}>
            <select id={name} name={name} {...described(name, error(name))}>
              {Object.entries(CHOICES[name]).map(([value, text]) => (
                <option value={value} selected={value === chosen[name]}>{text}</option>
              ))}
            </select>
          </Field>
        ))}
      </div>
    </details>
  );
}

export function FormatRows({ row }: { row: EndpointRow }): Html {
  const texts = formatTextsOf(row);
  return (
    <>
      {NAMES.map((name) => (
        <>
          <dt>{FORMAT_LABELS[name]}</dt>
          <dd>{CHOICES[name][texts[name]]}</dd>
        </>
      ))}
    </>
  );
}
