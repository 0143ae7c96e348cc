/** The parts about signing: a secret that the receiver already has, Ed25519, and the signature of a previous system. */
import { LEGACY_ALGORITHMS } from "../../../../../lib/signing/legacy_signing.ts";
import { signatureVersionsOf } from "../../../../../lib/store/rows/endpoints.ts";
import { typed } from "../../../forms/fields.tsx";
import { Facts } from "../../../ui/kit.ts";
import { Checkbox, Input, type InputSpec, labelsFor } from "./input.tsx";
import type { Part } from "./part.ts";

export const OWN_SECRET: InputSpec = {
  name: "secret",
  label: "Signing secret",
  placeholder: "Generated for you",
  hint: "Enter one only if the receiver already has it: whsec_…",
  optional: true,
};

export const secretPart: Part = {
  setting: "secret",
  labels: labelsFor([OWN_SECRET]),
  render: (f) => <Input f={f} {...OWN_SECRET} />,
  read: ({ c }) => ({ secret: typed(c.form, "secret") || undefined }),
};

export const versionsPart: Part = {
  setting: "signature_versions",
  labels: { signature_versions: "Signatures" },
  render(f) {
    const row = f.row!, versions = signatureVersionsOf(row), hasV2a = versions.includes("v2a");
    return (
      <div class="stack tight" id="signature_versions">
        {/* Unticked boxes send nothing, so this tells that the form had them. */}
        <input type="hidden" name="signature_versions" value="shown" />
        <p class="muted">Every request is signed with HMAC-SHA256. With Ed25519, a public key verifies it.</p>
        <Checkbox f={f} name="v2a" label="Also sign with Ed25519 (v2a)" isOn={hasV2a} />
        <Checkbox
          f={f}
          name="v1a"
          label="Also sign with the older Ed25519 scheme (v1a)"
          isOn={versions.includes("v1a")}
        />
        {row.v1a_public && (
          <Facts
            of={{
              "Public key": <code>{row.v1a_public}</code>,
              "Endpoint ID, which v2a signs": hasV2a && <code>{row.id}</code>,
            }}
          />
        )}
      </div>
    );
  },
  read: ({ c }) => ({ signature_versions: ["v1", ...["v1a", "v2a"].filter((name) => c.form.has(name))] }),
};

const PREFIX = "legacy_";
const LEGACY: readonly InputSpec[] = [
  { name: "legacy_header", label: "Header", placeholder: "X-Hub-Signature-256" },
  {
    name: "legacy_value",
    label: "Header value",
    hint: "{hex} or {base64} is the HMAC, and {timestamp} is the time.",
    placeholder: "sha256={hex}",
  },
  {
    name: "legacy_signs",
    label: "Signed text",
    hint: "{body}, or {timestamp}.{body}",
    placeholder: "{body}",
  },
  {
    name: "legacy_algorithm",
    label: "Hash",
    choices: Object.fromEntries(LEGACY_ALGORITHMS.map((hash) => [hash, hash])),
  },
  { name: "legacy_timestamp_header", label: "Timestamp header", optional: true },
  { name: "legacy_secret", label: "Old secret", secret: true },
];

/** Empty fields keep the signature that is in use. */
export const legacyPart: Part = {
  setting: "legacy_signature",
  labels: labelsFor(LEGACY),
  render(f) {
    const set = f.row?.legacy_signature;
    const words = set ? `${set.header}: ${set.value}, ${set.algorithm} of ${set.signs}` : "None";
    return (
      <>
        <div class="stack tight">
          <Facts of={{ "In use": words }} />
          {set && <Checkbox f={f} name="no_legacy" label="Remove the old signature" />}
        </div>
        {LEGACY.map((input) => <Input f={f} {...input} />)}
      </>
    );
  },
  read({ c: { form } }) {
    const given = LEGACY.filter(({ name }) => typed(form, name) !== "");
    if (given.every(({ choices }) => choices)) return form.has("no_legacy") ? { legacy_signature: null } : {};
    const entries = given.map(({ name }) => [name.slice(PREFIX.length), typed(form, name)]);
    return { legacy_signature: Object.fromEntries(entries) };
  },
  locate: ({ path, message }) =>
    path.startsWith("legacy_signature") && { path: PREFIX + (path.split(".")[1] ?? "header"), message },
};
