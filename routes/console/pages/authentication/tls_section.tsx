/** The card for `tls`: the client certificate and the trusted authorities, each with a form of its own. */
import { invalidRequest } from "../../../../lib/errors.ts";
import { type CertificateFacts, dateText } from "../../../../lib/x509/certificates.ts";
import { relative } from "../../format.ts";
import { Card, described, Field, Note, PostForm, Refused } from "../../ui/kit.ts";
import { newOnce } from "../endpoint/acts.tsx";
import type { Section, SectionProps } from "./section.ts";
import type { Html } from "../../table.ts";

interface Part {
  /** The value of the hidden field `part`, and the field of `tls` whose null removes it. */
  id: "client_certificate" | "ca";
  title: string;
  none: string;
  add: string;
  replace: string;
  remove: string;
  /** The first one is required. */
  fields: readonly { name: string; label: string; hint: string }[];
}

const CLIENT: Part = {
  id: "client_certificate",
  title: "Client certificate",
  none: "None. Add one if the receiver asks for mutual TLS.",
  add: "Add a client certificate",
  replace: "Renew or replace the certificate",
  remove: "Remove the certificate and its key",
  fields: [
    {
      name: "client_certificate",
      label: "Certificate",
      hint: "PEM: the certificate and its intermediates.",
    },
    {
      name: "client_key",
      label: "Private key",
      hint:
        "PEM, without a passphrase. Leave it empty to keep the stored key, or if the certificate's file has it.",
    },
  ],
};

const AUTHORITIES: Part = {
  id: "ca",
  title: "Trusted authorities",
  none: "The public ones. Add your own if the receiver's certificate is private or self-signed.",
  add: "Trust a private authority",
  replace: "Replace the authorities",
  remove: "Trust the public authorities again",
  fields: [{
    name: "ca",
    label: "Authority certificates",
    hint:
      "PEM: the authorities to trust instead of the public ones, or the receiver's self-signed certificate.",
  }],
};

const partOf = (form: URLSearchParams): Part => form.get("part") === AUTHORITIES.id ? AUTHORITIES : CLIENT;

export const tlsSection: Section = {
  field: "tls",
  read(form: URLSearchParams): unknown {
    const { id, fields } = partOf(form);
    if (form.has("clear")) return { [id]: null };
    const given = fields.map(({ name }) => [name, form.get(name) ?? ""]).filter(([, text]) =>
      text!.trim() !== ""
    );
    if (given.length === 0) throw invalidRequest([{ path: `tls.${id}`, message: "is empty" }]);
    return Object.fromEntries(given);
  },
  Card: TlsCard,
};

function TlsCard(props: SectionProps): Html {
  const { c, row: { tls, url }, action, refusal } = props, { whyNoTls } = c.services.guard;
  const errors = [...refusal?.errors ?? []].map(([path, message]) => {
    const field = partOf(c.form).fields.find(({ name }) => path === `tls.${name}`);
    return { id: field?.name ?? "tls", message: `${field?.label ?? "TLS"}: ${message}` };
  });
  const whyNot = whyNoTls !== undefined
    ? `Not available on this service, because ${whyNoTls}.`
    : URL.parse(url)?.protocol === "https:"
    ? null
    : "These settings need an https URL.";
  const parts = [[CLIENT, tls?.client_certificate ? [tls.client_certificate] : []], [
    AUTHORITIES,
    tls?.ca ?? [],
  ]] as const;
  return (
    <Card
      id="tls"
      title="Mutual TLS and private authorities"
      hint="The key is encrypted and never shown again"
    >
      <div class="stack">
        {refusal === null ? null : <Refused title={refusal.title} errors={errors} />}
        {refusal === null || !hasTypedKey(c.form)
          ? null
          : (
            <Note tone="warn" title="Enter the private key again.">
              <p>It was not saved, and is never shown again.</p>
            </Note>
          )}
        {whyNot === null ? null : <p>{whyNot}</p>}
        {whyNot !== null && tls === undefined ? null : parts.map(([part, stored]) => (
          <>
            <h3>{part.title}</h3>
            {stored.length === 0
              ? <p>{part.none}</p>
              : stored.map((facts) => <Facts facts={facts} now={c.now} />)}
            {action === null || whyNot !== null
              ? null
              : <PartForm {...props} action={action} part={part} isSet={stored.length > 0} />}
            {action === null || stored.length === 0
              ? null
              : (
                <PostForm action={action} csrf={c.csrf} once={newOnce(c)} label={part.remove}>
                  <input type="hidden" name="section" value="tls" />
                  <input type="hidden" name="part" value={part.id} />
                  <input type="hidden" name="clear" value="1" />
                  <div>
                    <button type="submit" class="danger">{part.remove}</button>
                  </div>
                </PostForm>
              )}
          </>
        ))}
      </div>
    </Card>
  );
}

function Facts({ facts, now }: { facts: CertificateFacts; now: number }): Html {
  return (
    <dl class="facts wide">
      <dt>Subject</dt>
      <dd class="wrap">{facts.subject}</dd>
      <dt>Issuer</dt>
      <dd class="wrap">{facts.issuer}</dd>
      <dt>{now > facts.expires_at ? "Expired" : "Expires"}</dt>
      <dd>{dateText(facts.expires_at)} ({relative(facts.expires_at, now)})</dd>
      <dt>SHA-256</dt>
      <dd>
        <code class="wrap">{facts.fingerprint}</code>
      </dd>
    </dl>
  );
}

const holdsKey = (text: string): boolean => text.includes("PRIVATE KEY");

const hasTypedKey = (form: URLSearchParams): boolean =>
  Boolean(form.get("client_key")?.trim()) || holdsKey(form.get("client_certificate") ?? "");

/** What a box shows again after a refusal. Only whole certificates: other text may be a key without its first line. */
function certificatesIn(text: string): string {
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g);
  return blocks === null || holdsKey(text) ? "" : blocks.join("\n");
}

function PartForm(
  { c, action, refusal, part, isSet }: SectionProps & { action: string; part: Part; isSet: boolean },
): Html {
  const label = isSet ? part.replace : part.add;
  return (
    <details class="group" open={refusal !== null && partOf(c.form) === part}>
      <summary>{label}</summary>
      <PostForm action={action} csrf={c.csrf} once={newOnce(c)} label={label}>
        <input type="hidden" name="section" value="tls" />
        <input type="hidden" name="part" value={part.id} />
        {part.fields.map(({ name, label, hint }, i) => {
          const error = refusal?.errors.get(`tls.${name}`);
          return (
            <Field id={name} label={label} hint={hint} error={error}>
              <textarea
                id={name}
                name={name}
                class="mono"
                rows={5}
                required={i === 0}
                autocomplete="off"
                spellcheck={false}
                {...described(name, error)}
              >
                {refusal === null || name === "client_key" ? "" : certificatesIn(c.form.get(name) ?? "")}
              </textarea>
              <input
                type="file"
                aria-label={`${label} from a file`}
                data-file-for={name}
                data-as-text
                hidden
              />
            </Field>
          );
        })}
        <div>
          <button type="submit" class="primary" data-busy="Saving …">Save</button>
        </div>
      </PostForm>
    </details>
  );
}
