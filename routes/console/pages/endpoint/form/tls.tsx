/** The part for `tls`: the client certificate and the trusted authorities. An empty field keeps what is stored. */
import { malformed } from "../../../../../lib/json/json.ts";
import { type CertificateFacts, dateText } from "../../../../../lib/x509/certificates.ts";
import { relative } from "../../../format.ts";
import { typed } from "../../../forms/fields.tsx";
import type { Html } from "../../../table.ts";
import { Facts, Note } from "../../../ui/kit.ts";
import { Checkbox, Input, type InputSpec, labelsFor } from "./input.tsx";
import type { Body, EndpointForm, Part } from "./part.ts";

const CERTIFICATE: InputSpec = {
  name: "client_certificate",
  label: "Certificate",
  hint: "PEM, with its intermediates.",
};
const KEY: InputSpec = {
  name: "client_key",
  label: "Private key",
  hint:
    "PEM, without a passphrase. Leave it empty to keep the stored key, or if the certificate's file has it.",
};
const AUTHORITIES: InputSpec = {
  name: "ca",
  label: "Authority certificates",
  hint: "PEM. They replace the public authorities. A receiver's self-signed certificate works too.",
};
const INPUTS = [CERTIFICATE, KEY, AUTHORITIES];

export const tlsPart: Part = {
  setting: "tls",
  labels: labelsFor(INPUTS),
  render: (f) => <TlsFields f={f} />,
  read({ c: { form } }) {
    const tls: Body = {};
    for (const { name } of INPUTS) {
      const isGiven = typed(form, name) !== "", isRemoved = form.has(`no_${name}`);
      if (isGiven && isRemoved) throw malformed("is given, and Remove is ticked: choose one", name);
      if (isGiven || isRemoved) tls[name] = isGiven ? form.get(name) : null;
    }
    return Object.keys(tls).length === 0 ? {} : { tls };
  },
};

function TlsFields({ f }: { f: EndpointForm }): Html {
  const { tls, url } = f.row!, { now, services: { guard: { whyNoTls } } } = f.c;
  const whyNot = whyNoTls !== undefined
    ? `Not available on this service, because ${whyNoTls}.`
    : URL.parse(url)?.protocol !== "https:" && "These settings need an https URL.";
  const pem = (input: InputSpec): Html =>
    !whyNot && (
      <Input f={f} {...input} rows={3}>
        <input
          type="file"
          class="with-script"
          aria-label={`${input.label} from a file`}
          data-file-for={input.name}
          data-as-text="PEM"
        />
      </Input>
    );
  const facts = ({ subject, issuer, expires_at, fingerprint }: CertificateFacts): Html => (
    <Facts
      of={{
        Subject: subject,
        Issuer: issuer,
        [now > expires_at ? "Expired" : "Expires"]: `${dateText(expires_at)} (${relative(expires_at, now)})`,
        "SHA-256": <code>{fingerprint}</code>,
      }}
    />
  );
  return (
    <div class="stack">
      {whyNot && <Note tone="idle" title={whyNot} />}
      <h3>Client certificate, for mutual TLS</h3>
      {tls?.client_certificate ? facts(tls.client_certificate) : <p class="muted">None</p>}
      {tls?.client_certificate && (
        <Checkbox f={f} name="no_client_certificate" label="Remove the certificate and its key" />
      )}
      <div class="columns">{pem(CERTIFICATE)}{pem(KEY)}</div>
      <h3>Trusted authorities</h3>
      {tls?.ca?.map(facts) ?? <p class="muted">The public ones</p>}
      {tls?.ca && <Checkbox f={f} name="no_ca" label="Remove them, and trust the public authorities" />}
      {pem(AUTHORITIES)}
    </div>
  );
}
