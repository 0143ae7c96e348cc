/** The signature of an old system, as people meet it: its fields in the form of an endpoint, and its words on the endpoint's page. */
import {
  LEGACY_ALGORITHMS,
  type LegacyFormat,
  type LegacySignature,
} from "../../../../../lib/signing/legacy_signing.ts";
import { described, Field } from "../../../ui/kit.ts";

type Name = keyof LegacySignature;
/** The fields as a form holds them. */
export type LegacyTexts = Record<Name, string>;

const WORDS: Record<Name, { label: string; hint: string; placeholder?: string }> = {
  header: {
    label: "Header",
    hint: "The header that receivers verify today.",
    placeholder: "X-Hub-Signature-256",
  },
  value: {
    label: "Its value",
    hint: "{hex} or {base64} is the HMAC, {timestamp} the time: t={timestamp},v1={hex} at Stripe.",
    placeholder: "sha256={hex}",
  },
  signs: {
    label: "What is signed",
    hint: "{body}, or {timestamp}.{body} where the time is signed, too.",
    placeholder: "{body}",
  },
  algorithm: { label: "Hash", hint: "Mostly sha256." },
  timestamp_header: { label: "Timestamp header", hint: "Only where the old system had one. Mostly empty." },
  secret: {
    label: "Old secret",
    hint: "The text that receivers have. It is encrypted and never shown again.",
  },
};
const NAMES = Object.keys(WORDS) as Name[];
const idOf = (name: Name) => `legacy_${name}`;

export const legacyTexts = (text: (id: string) => string): LegacyTexts =>
  Object.fromEntries(NAMES.map((name) => [name, text(idOf(name))])) as LegacyTexts;

const isEmpty = ({ algorithm: _, ...texts }: LegacyTexts) =>
  Object.values(texts).every((text) => text === "");

/** For the API. Nothing when all is empty: an endpoint keeps what it has. */
export const legacyBody = (texts: LegacyTexts) =>
  isEmpty(texts)
    ? {}
    : { legacy_signature: Object.fromEntries(Object.entries(texts).filter(([, text]) => text !== "")) };

/** The form's fields by the API's paths, and their labels. */
export const LEGACY_FIELDS = Object.fromEntries(
  NAMES.map((name) => [`legacy_signature.${name}`, idOf(name)]),
);
export const LEGACY_LABELS = Object.fromEntries(NAMES.map((name) => [idOf(name), WORDS[name].label]));

export const legacyShown = ({ header, value, signs, algorithm }: LegacyFormat): string =>
  `${header}: ${value}, ${algorithm} of ${signs}`;

export function LegacyFields({ texts, set, removed, error }: {
  texts: LegacyTexts;
  /** What the endpoint has now. */
  set: LegacyFormat | undefined;
  /** The box that takes it away is ticked. */
  removed: boolean;
  error: (id: string) => string | undefined;
}) {
  return (
    <details
      class="group"
      open={!isEmpty(texts) || set !== undefined}
    >
      <summary>Signature of an old system</summary>
      <div class="form">
        <p class="hint">
          {set === undefined
            ? "While you move here, receivers can keep verifying as they do: each delivery then has the old signature, too."
            : (
              <>
                Set now: <code>{legacyShown(set)}</code>. What you write here replaces it; empty keeps it.
              </>
            )}
        </p>
        {NAMES.map((name) => {
          const id = idOf(name), { label, hint, placeholder } = WORDS[name];
          const attributes = { id, name: id, ...described(id, error(id)) };
          return (
            <Field id={id} label={label} hint={hint} error={error(id)}>
              {name === "algorithm"
                ? (
                  <select {...attributes}>
                    {LEGACY_ALGORITHMS.map((hash) => (
                      <option value={hash} selected={hash === texts.algorithm}>{hash}</option>
                    ))}
                  </select>
                )
                : (
                  <input
                    {...attributes}
                    value={texts[name]}
                    placeholder={placeholder}
                    autocomplete="off"
                    spellcheck={false}
                  />
                )}
            </Field>
          );
        })}
        {set === undefined ? null : (
          <label class="check">
            <input type="checkbox" name="no_legacy" value="1" checked={removed} /> Remove the old signature
          </label>
        )}
      </div>
    </details>
  );
}
