/** Shows an endpoint's signing secret and header values again. It is a POST, since each read writes an audit row. */
import type { HeadersRead } from "../../../../actors/accounts/endpoints/credentials/read_back.ts";
import { endpointOf } from "../../reach.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { Card, Head, PostForm, Secret } from "../../ui/kit.ts";
import { newOnce } from "../endpoint/acts.tsx";

export function RevealButton({ c, id }: { c: ConsoleContext; id: string }): Html {
  return (
    <PostForm
      action={`/console/endpoints/${id}/reveal`}
      csrf={c.csrf}
      once={newOnce(c)}
      label="Reveal the secret"
    >
      <div>
        <button type="submit">Reveal the secret</button>
      </div>
    </PostForm>
  );
}

export async function reveal(c: ConsoleContext): Promise<PageView> {
  const { place, row } = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  const call = { params: { webhook_id: row.id } };
  const { secret } = await c.api.call<{ secret: string }>("GET /v1/webhooks/{webhook_id}/secret", call);
  const read = row.headers_enc === undefined
    ? null
    : await c.api.call<HeadersRead>("GET /v1/webhooks/{webhook_id}/headers", call);
  return page(
    "Signing secret",
    <>
      <Head title="Signing secret" lead={row.url} />
      <div class="stack">
        <Secret id="secret" text={secret} />
        <p class="muted">
          Receivers verify each delivery with it. This read was recorded in the audit log.
        </p>
        {read === null ? null : <HeaderValues {...read} />}
        <div class="actions">
          <a class="button primary" href={`/console/endpoints/${row.id}/settings`}>Back to the settings</a>
        </div>
      </div>
    </>,
    { place, nav: "endpoints" },
  );
}

function HeaderValues({ headers, sensitive }: HeadersRead): Html {
  return (
    <Card title="Own headers">
      <div>
        {Object.entries(headers).map(([name, value]) => (
          <p>
            <code class="wrap">{name}: {value}</code>
          </p>
        ))}
        {sensitive.map((name) => (
          <p>
            <code class="wrap">{name}: ***</code> <span class="muted">a credential, never shown</span>
          </p>
        ))}
      </div>
    </Card>
  );
}
