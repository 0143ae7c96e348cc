/** What an endpoint's receiver has to support: signatures, verification and delivery control, in the form and the settings. */
import { type EndpointRow, signatureVersionsOf } from "../../../../../lib/store/rows/endpoints.ts";
import type { Place } from "../../../reach.ts";
import type { Html } from "../../../table.ts";
import { described, Field, Time } from "../../../ui.tsx";

const NAMES = ["require_verification", "delivery_control"] as const;
type Name = (typeof NAMES)[number];

export const RECEIVER_LABELS: Record<Name, string> = {
  require_verification: "Endpoint verification",
  delivery_control: "Delivery control",
};
const HINTS: Record<Name, string> = {
  require_verification:
    "Events wait until the receiver responds to a challenge, and again after each change of the URL.",
  delivery_control:
    "With the response header webhook-delivery, the receiver can end an event's retries or disable the endpoint.",
};

/** `on` or `off`. Empty: no change. */
export type ReceiverTexts = Record<Name, string>;

export const receiverTexts = (textOf: (name: Name) => string): ReceiverTexts => ({
  require_verification: textOf("require_verification"),
  delivery_control: textOf("delivery_control"),
});

export const receiverTextsOf = (row: EndpointRow): ReceiverTexts => ({
  require_verification: row.verification ? "on" : "off",
  delivery_control: row.delivery_control ? "on" : "off",
});

export const receiverBody = (texts: ReceiverTexts): Record<string, boolean> =>
  Object.fromEntries(NAMES.filter((name) => texts[name] !== "").map((name) => [name, texts[name] === "on"]));

export function ReceiverFields(
  { texts, place, help, error }: {
    help: Html;
    texts: ReceiverTexts;
    place: Place;
    error: (name: string) => string | undefined;
  },
): Html {
  return (
    <details
      class="group"
      open={NAMES.some((name) => texts[name] === "on" || error(name) !== undefined)}
    >
      <summary>Verification and delivery control</summary>
      <div class="form">
        {NAMES.map((name) => (
          <Field id={name} label={RECEIVER_LABELS[name]} hint={HINTS[name]} error={error(name)}>
            <select id={name} name={name} {...described(name, error(name))}>
              {name === "require_verification" && place.tenant?.policy.require_verification
                ? <option value="">Required for every new URL</option>
                : [
                  <option value="off">Off</option>,
                  <option value="on" selected={texts[name] === "on"}>On</option>,
                ]}
            </select>
          </Field>
        ))}
        {help}
      </div>
    </details>
  );
}

export function ReceiverRows({ row, now }: { row: EndpointRow; now: number }): Html {
  const versions = signatureVersionsOf(row), verifiedAt = row.verification?.verified_at;
  return (
    <>
      <dt>Signatures</dt>
      <dd>
        {versions.map((version) => `${version} (${version === "v1" ? "HMAC-SHA256" : "Ed25519"})`).join(", ")}
        {row.v1a_public && (
          <div>
            <code class="wrap">{row.v1a_public}</code>
          </div>
        )}
        {versions.includes("v2a") && (
          <div>
            v2a also needs the endpoint's id: <code class="wrap">{row.id}</code>
          </div>
        )}
      </dd>
      <dt>{RECEIVER_LABELS.require_verification}</dt>
      <dd>
        {verifiedAt
          ? (
            <>
              Passed <Time at={verifiedAt} now={now} />
            </>
          )
          : row.verification
          ? "Not passed yet"
          : "Off"}
      </dd>
      <dt>{RECEIVER_LABELS.delivery_control}</dt>
      <dd>{row.delivery_control ? "On" : "Off"}</dd>
    </>
  );
}
