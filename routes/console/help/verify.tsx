/** "Verify signatures": a receiver's code for a real event type, and the command that forwards events to localhost. */
import { requestFormatOf } from "../../../actors/accounts/endpoints/settings/request_format.ts";
import { createListenToken } from "../../../actors/accounts/sessions/listen_tokens.ts";
import { holds } from "../../../actors/accounts/model/reach.ts";
import { listenCommand } from "../../../clients/command.ts";
import {
  EXACT_INTEGERS,
  fieldOf,
  FRAMEWORKS,
  type ReceiverFill,
  secretNameOf,
} from "../../../clients/receiver_code.ts";
import { takes } from "../../../lib/events/match.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { plainOf } from "../../../lib/json/json.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { exampleOf } from "../../api/deliveries.ts";
import { nameOf } from "../../api/endpoints/name.ts";
import { EgressAddresses } from "../egress_addresses.tsx";
import { lookOf, PLAIN } from "../look.ts";
import { typesFor } from "../pages/types.ts";
import { endpointsOf, type Place, placeOf } from "../reach.ts";
import { type ConsoleContext, type Html, page, type View } from "../table.ts";
import { CodeText } from "../ui/code_text.tsx";
import { Card, Code, Fold, Form, Head, Menu, Tabs, withQuery } from "../ui/kit.ts";
import { HelpLink } from "./links.tsx";
import { rankAt } from "../../../lib/events/payload_versions.ts";
import { chosenVersion } from "../pages/versions/choice.tsx";

const MAX_OFFERED_TYPES = 100;

export async function verifyPage(c: ConsoleContext): Promise<View> {
  const { key } = c.visitor, reach = { kv: c.services.kv, key };
  const place = await placeOf(reach, c.params.scope!), { tenant } = place;
  // A chat or a queue verifies nothing, and a source's handler verifies the provider's signature.
  const rows = (await endpointsOf(reach, place)).map(({ row }) => row).filter((row) =>
    (row.integration ?? row.destination ?? row.source) === undefined
  );
  const row = rows.find(({ id }) => id === c.query.get("endpoint")) ?? rows[0] ?? null;
  const { types, version, ...fill } = await fillFor(c, place, row);
  const canForward = tenant !== null && holds(key, "webhooks:manage") && holds(key, "events:read");
  const command = tenant && c.form.has("listen") &&
    await commandFor(c, tenant.id) + listenOptions(row, place) +
      (version ? ` --payload-version ${version}` : "");
  return page(
    "Verify signatures",
    <>
      <Head
        title="Verify signatures"
        back={[`/console/${place.path}/endpoints`, "Endpoints"]}
        lead={
          <>
            Requests are signed with Standard Webhooks. Keep the endpoint’s signing secret as{" "}
            <code>{fill.secretName}</code>.
          </>
        }
      >
        {rows.length > 1 && (
          <Menu id="others" text="Endpoint">
            {rows.map((one) => (
              <a
                class="break"
                href={withQuery(c.url, { endpoint: one.id })}
                aria-current={one === row ? "true" : undefined}
              >
                {nameOf(one)}
              </a>
            ))}
          </Menu>
        )}
        {types.length > 1 && (
          <Menu id="types" text="Event type">
            {types.slice(0, MAX_OFFERED_TYPES).map((type) => (
              <a
                class="break"
                href={withQuery(c.url, { type })}
                aria-current={type === fill.type ? "true" : undefined}
              >
                {type}
              </a>
            ))}
          </Menu>
        )}
        {row && holds(key, "webhooks:operate") && (
          <a class="button primary" href={`/console/endpoints/${row.id}/test`} data-dialog>Send test</a>
        )}
      </Head>
      <ReceiverCode url={c.url} fill={fill} note={row && <small class="clip">{nameOf(row)}</small>} />
      <div class="row loose wrap">
        {(["signatures", "challenge", "failures"] as const).map((topic) => (
          <HelpLink topic={topic} visitor={c.visitor} />
        ))}
      </div>
      {canForward && (
        <Card
          id="local"
          title="No public URL yet?"
          flush={!command}
          hint={!command && (
            <Form c={c} action={c.url.pathname + c.url.search} inline into="local" values={{ listen: "1" }}>
              <button type="submit" class="button">Forward events to localhost</button>
            </Form>
          )}
        >
          {command && (
            <>
              <Code id="command" label="Command for your machine" text={command} wrap />
              <p>
                The command signs with a secret of its own and prints it. On your machine, set that one as
                {" "}
                <code>{fill.secretName}</code>.
              </p>
            </>
          )}
        </Card>
      )}
      <EgressAddresses addresses={c.services.config.egressAddresses} />
    </>,
    { place, nav: c.visitor.portal ? "docs" : "endpoints" },
  );
}

/** The code of the framework that the URL names. @param p.into the element that choosing another one updates */
export function ReceiverCode(p: { url: URL; fill: ReceiverFill; note?: Html; into?: string }): Html {
  const shown = FRAMEWORKS.find(({ id }) => id === p.url.searchParams.get("framework")) ?? FRAMEWORKS[0]!;
  const tabs = FRAMEWORKS.map(({ id, title }) => ({
    href: withQuery(p.url, { framework: id }),
    text: title,
    current: id === shown.id,
  }));
  return (
    <>
      <Tabs label="Framework" as="segments" tabs={tabs} into={p.into} />
      {shown.install && <Code id="install" label="Install" text={shown.install} wrap />}
      <Code id="receiver" label={shown.title} note={p.note} text={<CodeText text={shown.code(p.fill)} />} />
      {shown.roundsIntegers && (
        <Fold summary={<span class="muted">{EXACT_INTEGERS.title}</span>}>
          <div class="stack tight" id="exact-integers">
            <p class="muted">{EXACT_INTEGERS.text}</p>
            <Code
              id="exact-receiver"
              label={`${shown.title}, with exact integers`}
              text={<CodeText text={shown.code({ ...p.fill, exactIntegers: true })} />}
            />
          </div>
        </Fold>
      )}
    </>
  );
}

export async function fillFor(
  c: ConsoleContext,
  place: Place,
  row: EndpointRow | null,
): Promise<ReceiverFill & { types: string[]; version: string | undefined }> {
  const { own, service, mail } = await typesFor(c, place), { key } = c.visitor;
  const maySeeTypes = holds(key, "events:read") || holds(key, "webhooks:operate");
  const types = [...maySeeTypes ? own : [], ...mail, ...service]
    .flatMap((family) => family.types.map(({ name }) => name))
    .filter((name) => row === null || takes(row.events, name));
  const type = types.find((name) => name === c.query.get("type")) ?? types[0] ?? "webhook.test";
  const { rank, name: version } = await chosenVersion(c, row ? rankAt(row) : Infinity);
  const { data } = await exampleOf(c.services, place.scope, type, key, rank);
  const { name } = place.tenant === null ? PLAIN : await lookOf(c.services.kv, place.tenant.id);
  const { body } = row ?? place.tenant?.policy.endpoint_defaults ?? {};
  return {
    types,
    version,
    secretName: secretNameOf(name === PLAIN.name ? "" : name),
    type,
    field: fieldOf(plainOf(data)),
    bare: body === "data",
  };
}

/** With a token of its own, which reads this tenant's events for some hours. */
async function commandFor({ services, visitor, url }: ConsoleContext, tenant: TenantId): Promise<string> {
  const { consoleUrl, version } = services.config;
  const { token } = await createListenToken(services, tenant, visitor);
  return listenCommand({ origin: consoleUrl ?? url.origin, version }, token, "localhost:3000/hook");
}

/** The options that give `pylota listen` the endpoint's format, where that is not the tenant's default. */
function listenOptions(row: EndpointRow | null, { tenant }: Place): string {
  if (row === null) return "";
  const own = requestFormatOf(row), defaults = tenant?.policy.endpoint_defaults ?? requestFormatOf({});
  return (own.body === defaults.body ? "" : ` --body ${own.body}`) +
    (own.svix_headers === defaults.svix_headers ? "" : ` --svix-headers ${own.svix_headers ? "on" : "off"}`);
}
