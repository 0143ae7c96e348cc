/** The dashboard of a service that has attempted no delivery yet: the steps to the first one, each judged by what is stored. */
import { readEndpoints } from "../../../../actors/accounts/endpoints/summaries.ts";
import { brandingOf } from "../../../../actors/accounts/portal/branding.ts";
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { firstCountedHour } from "../../../../actors/delivery/stats/charts/series.ts";
import { takes } from "../../../../lib/events/match.ts";
import { stringify } from "../../../../lib/json/json.ts";
import type { Permission } from "../../../../lib/store/rows/control.ts";
import { exampleOf } from "../../../api/deliveries.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { Meter } from "../../charts/sparkline.tsx";
import { listedIn } from "../../listing.ts";
import type { Place } from "../../reach.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Code, Head, Icon, Shortcut, Tabs, withQuery } from "../../ui/kit.ts";
import { typesFor } from "../types.ts";
import { type FirstEvent, SEND_CODE } from "./send_code.ts";
import { typeSeen } from "../../../../actors/event_types/seen_types.ts";

interface Step {
  title: string;
  /** What was done. Absent: the step is open. */
  done: string | undefined;
  hint: string;
  /** The page that does it, and the page that shows the result, below `/console/platform`. */
  links?: [label: string, add: string, view: string];
}

/** Whoever lacks one of these cannot follow the steps. */
const PERMISSIONS: readonly Permission[] = [
  "keys:manage",
  "events:read",
  "events:write",
  "webhooks:manage",
  "tenants:manage",
];

export const isFirstRun = async ({ services, visitor }: ConsoleContext, { scope }: Place): Promise<boolean> =>
  scope.level === "platform" && PERMISSIONS.every((one) => holds(visitor.key, one)) &&
  await firstCountedHour(services.kv) === null;

export async function checklist(c: ConsoleContext, place: Place): Promise<Html> {
  const { kv, config } = c.services, { key } = c.visitor;
  const [keys, events, { own }, { tenants, endpoints }, branding] = await Promise.all([
    c.api.call<{ data: { id: string; name: string; revoked_at: string | null }[] }>("GET /v1/keys"),
    c.api.call<{ data: { type: string }[] }>("GET /v1/events", { query: { limit: "10" } }),
    typesFor(c, place),
    listedIn(c.services, { kv, key }, place),
    brandingOf(kv, null),
  ]);
  const [endpoint] = await readEndpoints(kv, endpoints.slice(0, 1).map(({ id }) => id)), row = endpoint?.row;
  const types = own.flatMap((family) => family.types.map(({ name }) => name));
  const type = types.find((name) => row && takes(row.events, name)) ?? types[0];
  const tenant = tenants.find(({ id }) => id === row?.tenant_id) ?? tenants[0];
  const sent = events.data.find((event) => !c.services.catalogue.has(event.type));
  const steps: Step[] = [
    {
      title: "Add an API key",
      done: keys.data.find((one) => one.id !== key.id && !one.revoked_at)?.name,
      hint: "Give your application a key of its own.",
      links: ["Add key", "/keys/new", "/keys"],
    },
    {
      title: "Add an event type",
      done: type,
      hint: "Name what happens, such as order.paid.",
      links: ["Add type", "/event-types/new", "/event-types"],
    },
    {
      title: "Add a tenant and an endpoint",
      done: row && nameOf(row),
      hint: "A tenant is one of your customers.",
      links: ["Add endpoint", "/endpoints/new", "/endpoints"],
    },
    { title: "Send an event", done: sent?.type, hint: "Run this, and watch the delivery here." },
    {
      title: "Embed the portal",
      done: branding?.row.embed_origins[0],
      hint: "Let customers manage their own endpoints.",
      links: ["Get snippet", "/portal", "/portal"],
    },
  ];
  const open = steps.filter(({ done }) => done === undefined), finished = steps.length - open.length;
  // The application sends the type's own form, which may be ahead of the last payload version.
  const example = type && (await typeSeen(c.services.kv, place.scope, type))?.row.exampleText;
  const event: FirstEvent = {
    url: config.publicUrl?.href ?? config.consoleUrl ?? c.url.origin,
    tenant: tenant?.external ?? tenant?.id ?? "customer_42",
    type: type ?? "order.paid",
    data: type === undefined
      ? "{}"
      : example && example !== "null"
      ? example
      : stringify((await exampleOf(c.services, place.scope, type)).data),
  };
  const language = SEND_CODE.has(c.query.get("language") ?? "") ? c.query.get("language")! : "curl";
  const sending = (
    <>
      <Tabs
        label="Language"
        as="segments"
        tabs={Array.from(
          SEND_CODE.keys(),
          (text) => ({ text, href: withQuery(c.url, { language: text }), current: text === language }),
        )}
      />
      <div class="step-body stack tight">
        <Code
          id="send"
          label={language}
          text={SEND_CODE.get(language)!(event)}
          note={
            <a class="link" href={`/docs/guides/${language === "SQL" ? "postgres" : "produce-events"}`}>
              Setup
            </a>
          }
        />
        <div class="row">
          <span class={sent ? "dot ok" : "dot info"} />
          <span class="grow muted" role="status">
            {sent
              ? <a class="link" href="/console/platform/events">An event has arrived</a>
              : "Waiting for an event…"}
          </span>
          {row && (
            <a class="button" href={`/console/endpoints/${row.id}/test`} data-dialog>
              <Icon name="send" />Send test
            </a>
          )}
        </div>
      </div>
    </>
  );
  return (
    <>
      <Head title="Send your first webhook" lead="Figures and charts appear here after the first delivery.">
        <span class="muted">{finished} of {steps.length} done</span>
        <Meter share={finished / steps.length} tone="ok" />
      </Head>
      <ol class="card">
        {steps.map((step, i) => (
          <StepItem {...step} number={i + 1} isNext={step === open[0]}>{sending}</StepItem>
        ))}
      </ol>
      <div class="shortcuts">
        <Shortcut href="/docs/guides/svix" icon="download" title="Move from Svix">
          Keep your SDK and secrets
        </Shortcut>
        <Shortcut href="/docs/start/production" icon="shieldCheck" title="Go to production">
          Secrets, backups, monitoring
        </Shortcut>
      </div>
    </>
  );
}

/** @param children what a step without links offers */
const StepItem = (
  { title, done, hint, links, number, isNext, children }: Step & {
    number: number;
    isNext: boolean;
    children?: Html;
  },
): Html => (
  <li class="step" data-done={String(done !== undefined)} aria-current={isNext ? "step" : undefined}>
    {done === undefined ? <span class="step-mark">{number}</span> : (
      <span class="step-mark ok">
        <Icon name="check" />
        <span class="sr">Done</span>
      </span>
    )}
    <div>
      <b>{title}</b>
      <small class="break">{done ?? hint}</small>
    </div>
    {links === undefined
      ? children
      : done === undefined
      ? (
        <a class={isNext ? "button small primary" : "button small"} href={`/console/platform${links[1]}`}>
          {links[0]}
        </a>
      )
      : <a class="button small ghost" href={`/console/platform${links[2]}`}>View</a>}
  </li>
);
