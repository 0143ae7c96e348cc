/** An endpoint's signing secret: showing a new one, and revealing the stored one where the tenant's policy allows that. */
import {
  hasReadableSecrets,
  type HeadersRead,
} from "../../../../../actors/accounts/endpoints/credentials/read_back.ts";
import { previousExpiries } from "../../../../../actors/delivery/endpoints/previous_keys.ts";
import { previousSecretWords } from "../../../../../lib/text/rotation_words.ts";
import { zonedMoment } from "../../../format.ts";
import { HelpLink } from "../../../help/links.tsx";
import { offers } from "../../../offers.ts";
import type { ConsoleContext, Html, PageView } from "../../../table.ts";
import { Card, Code, Facts, Form, Note, Secret } from "../../../ui/kit.ts";
import { baseOf } from "../frame.tsx";
import { type SettingsForm, settingsForm, settingsFrame } from "../settings/frame.tsx";
import type { NewSecret } from "./new_secret.ts";
import { SOURCE_SIGNATURE } from "../../../../../lib/sources/handler_advice.ts";

const CARD_ID = "signing-secret";

const isSetup = ({ url }: ConsoleContext): boolean => url.pathname.endsWith("/setup");

function accessText({ c, place, isReadOnly }: SettingsForm, fresh: NewSecret | null): string {
  if (isReadOnly) return "You cannot view or rotate it.";
  if (hasReadableSecrets(place.tenant)) return "It can be revealed at any time, and each reveal is recorded.";
  const shown = fresh
    ? `Copy it now. It is shown only in this browser, until ${zonedMoment(fresh.until, c.now)}.`
    : "It is shown only during setup, to whoever created it.";
  return `${shown} If you lose it, rotate it. The old secret then keeps signing for a time that you choose.`;
}

const RevealButton = ({ c, id }: { c: ConsoleContext; id: string }): Html => (
  <Form
    c={c}
    action={`/console/endpoints/${id}/reveal`}
    into={CARD_ID}
    values={isSetup(c) ? { setup: "1" } : {}}
    inline
  >
    <button type="submit" class="button">Reveal secret</button>
  </Form>
);

interface SecretCardProps {
  f: SettingsForm;
  fresh?: NewSecret | null;
  /** A rotation to the current secret led here. */
  isUnchanged?: boolean;
  children?: Html;
}

export function SecretCard({ f, fresh = null, isUnchanged = false, children }: SecretCardProps): Html {
  const { c, row, place, isReadOnly } = f;
  const expiries = previousExpiries(row, c.now).map((at) => zonedMoment(at, c.now));
  const words = previousSecretWords(expiries);
  const overlap = isUnchanged
    ? `This was already the current secret, and ${words}.`
    : expiries.length > 0 && `${words[0]!.toUpperCase()}${words.slice(1)}.`;
  return (
    <Card id={CARD_ID} title="Signing secret" hint={<HelpLink topic="rotation" visitor={c.visitor} />}>
      {row.source && <Note tone="info" title={SOURCE_SIGNATURE}>It does not need this secret.</Note>}
      {fresh && <Secret id="secret" text={fresh.secret} />}
      {row.v1a_public && isSetup(c) && <Facts of={{ "Public key": <code>{row.v1a_public}</code> }} />}
      {overlap && (
        <Note tone="info" title={overlap}>
          Give your receiver {isUnchanged ? "this" : "the new"}{" "}
          secret{row.prev_v1a_enc && " or the new public key"} {expiries.length > 0 ? "before then" : "now"}.
        </Note>
      )}
      <div class="row wrap">
        <p class="muted">{accessText(f, fresh)}</p>
        {!isReadOnly && (
          <div class="row push">
            {!fresh && hasReadableSecrets(place.tenant) && <RevealButton c={c} id={row.id} />}
            <a class="button" href={`${baseOf(row)}/rotate-secret`} data-dialog>Rotate secret…</a>
          </div>
        )}
      </div>
      {children}
    </Card>
  );
}

/** Shows the secret and the header values. It is a POST, because each read writes an audit row. */
export async function reveal(c: ConsoleContext): Promise<PageView> {
  const { endpoint, row } = await settingsForm(c), call = { params: { webhook_id: row.id } };
  const { secret } = await c.api.call<{ secret: string }>("GET /v1/webhooks/{webhook_id}/secret", call);
  const { headers, sensitive } = row.headers_enc !== undefined && offers(c, "headers")
    ? await c.api.call<HeadersRead>("GET /v1/webhooks/{webhook_id}/headers", call)
    : { headers: {}, sensitive: [] };
  const lines = [
    ...Object.entries(headers).map(([name, value]) => `${name}: ${value}`),
    ...sensitive.map((name) => `${name}: *** (a credential, never shown)`),
  ];
  const body = (
    <Card
      id={CARD_ID}
      title="Signing secret"
      hint={
        <a class="link" href={`${baseOf(row)}/${c.form.has("setup") ? "setup" : "settings/signing"}`}>Hide</a>
      }
    >
      <Secret id="stored-secret" text={secret} />
      {lines.length > 0 && <Code id="header-values" label="Custom headers" text={lines.join("\n")} wrap />}
    </Card>
  );
  return settingsFrame(c, endpoint, "signing", body);
}
