/** An endpoint's signing secret: showing a new one, and revealing the stored one where the tenant's policy allows that. */
import {
  hasReadableSecrets,
  type HeadersRead,
} from "../../../../../actors/accounts/endpoints/credentials/read_back.ts";
import { HelpLink } from "../../../help/links.tsx";
import { offers } from "../../../offers.ts";
import type { Place } from "../../../reach.ts";
import type { ConsoleContext, Html, PageView } from "../../../table.ts";
import { Card, Code, Form, Note, Secret, Time } from "../../../ui/kit.ts";
import { baseOf } from "../frame.tsx";
import { type SettingsForm, settingsForm, settingsFrame } from "./frame.tsx";

const accessText = ({ tenant }: Place): string =>
  hasReadableSecrets(tenant)
    ? "It can be revealed in Settings, and each reveal is recorded."
    : "It is shown only once. If you lose it, rotate it.";

/** @param secret absent in the response to a form that was sent before */
export const NewSecret = ({ secret, place }: { secret: string | undefined; place: Place }): Html => (
  <div class="stack tight">
    {secret === undefined
      ? <Note tone="warn" title="This form was already submitted, and the secret was shown then." />
      : <Secret id="secret" text={secret} />}
    <small>Your receiver verifies each request with this secret. {accessText(place)}</small>
  </div>
);

const RevealButton = ({ c, id }: { c: ConsoleContext; id: string }): Html => (
  <Form c={c} action={`/console/endpoints/${id}/reveal`} inline>
    <button type="submit" class="button">Reveal secret</button>
  </Form>
);

export const SecretCard = ({ f: { c, row, place, isReadOnly } }: { f: SettingsForm }): Html => (
  <Card title="Signing secret" hint={<HelpLink topic="rotation" visitor={c.visitor} />}>
    <div class="row wrap">
      <p class="muted">{isReadOnly ? "You cannot view or rotate it." : accessText(place)}</p>
      {!isReadOnly && (
        <div class="row push">
          {hasReadableSecrets(place.tenant) && <RevealButton c={c} id={row.id} />}
          <a class="button" href={`${baseOf(row)}/rotate-secret`} data-dialog>Rotate secret…</a>
        </div>
      )}
    </div>
    {(row.prev_secret_expires_at ?? 0) > c.now && (
      <p>
        The old secret also signs until <Time full at={row.prev_secret_expires_at!} now={c.now} />.
      </p>
    )}
  </Card>
);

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
    <Card title="Signing secret" hint={<a class="link" href={`${baseOf(row)}/settings/signing`}>Hide</a>}>
      <Secret id="stored-secret" text={secret} />
      {lines.length > 0 && <Code id="header-values" label="Custom headers" text={lines.join("\n")} wrap />}
    </Card>
  );
  return settingsFrame(c, endpoint, "signing", body);
}
