/** The outboxes in applications' databases: what waits, what was refused, and what to do about it. */
import { correction, whyStopped } from "../../../actors/outbox/relay/outboxes.ts";
import { HelpLink } from "../help/links.tsx";
import type { OutboxRow } from "../../../lib/store/rows/outboxes.ts";
import { scopeDenied } from "../../server/scope.ts";
import { count, plural, span } from "../format.ts";
import { unknownTypes } from "../../../actors/incidents/outbox_trouble.ts";
import { faultWords } from "../outbox_words.ts";
import { type ConsoleContext, page, type PageView, redirect, type View } from "../table.ts";
import { Card, Code, Head, Moment, Note, Pill, PostForm, Time } from "../ui/kit.ts";
import { newOnce } from "./endpoint/acts.tsx";

const INSTALL = `pmail outbox install --postgres postgres://USER:PASSWORD@HOST/DATABASE`;

export async function outboxesPage(c: ConsoleContext): Promise<PageView> {
  const urgent = (row: OutboxRow) => whyStopped(row, c.now) !== null ? 0 : row.refused.count > 0 ? 1 : 2;
  const rows = (await outboxesFor(c)).sort((a, b) => urgent(a) - urgent(b));
  const unknown = await Promise.all(rows.map((row) => unknownTypes(c.services.kv, row)));
  return page(
    "Outboxes",
    <>
      <Head
        title="Outboxes"
        lead="Events that applications emit in their own PostgreSQL transactions. A relay forwards them to this service."
      >
        <HelpLink topic="outbox" visitor={c.visitor} />
      </Head>
      <div class="stack">
        {c.query.has("done")
          ? <Note tone="ok" title="The type is registered. Its events are sent within a minute." />
          : null}
        {rows.length === 0
          ? (
            <Card title="None yet" flush>
              <div class="inset stack">
                <p>
                  An outbox is a table and a function in your application's database. The event exists if and
                  only if the transaction commits.
                </p>
                <Code id="install" label="The command that installs it" text={INSTALL} wrap />
              </div>
            </Card>
          )
          : rows.map((row, i) => <Outbox c={c} row={row} unknown={unknown[i]!} />)}
      </div>
    </>,
    { nav: "system" },
  );
}

/** @throws ApiError for any key but the platform's */
function outboxesFor({ services, visitor }: ConsoleContext): Promise<OutboxRow[]> {
  if (visitor.key.level !== "platform") throw scopeDenied("it needs a platform-level key");
  return services.outboxes.list();
}

function Outbox({ c, row, unknown }: { c: ConsoleContext; row: OutboxRow; unknown: readonly string[] }) {
  const stopped = whyStopped(row, c.now), { waiting, oldest_at, refused } = row;
  const wait = row.unseen
    ? "Its events were never reached."
    : waiting === 0 || oldest_at === null
    ? stopped === null ? "No events are waiting." : "The number of waiting events is unknown."
    : `${plural(waiting, "event")} ${waiting === 1 ? "is" : "are"} waiting, the oldest for ${
      span(c.now - oldest_at)
    }.`;
  const [tone, state] = stopped !== null
    ? ["bad", "Stopped"] as const
    : refused.count > 0
    ? ["warn", "Events refused"] as const
    : ["ok", "Running"] as const;
  return (
    <Card title={row.name} hint={<Pill tone={tone}>{state}</Pill>} flush>
      <div class="inset stack">
        {stopped === null ? null : <Stopped c={c} row={row} stopped={stopped} />}
        <p>
          {wait}{" "}
          <span class="muted">
            Last seen <Time at={row.told_at} now={c.now} />.
          </span>
        </p>
      </div>
      {refused.count === 0 ? null : <Refused c={c} row={row} unknown={unknown} />}
    </Card>
  );
}

function Stopped({ c, row, stopped }: { c: ConsoleContext; row: OutboxRow; stopped: string }) {
  const [what, fix] = faultWords(stopped, row, c.now);
  return (
    <Note tone="bad" title={what}>
      <p>{fix}</p>
      {stopped === "silent" ? null : <p>If it is no longer in PM_OUTBOX, remove it from this list.</p>}
      <div class="actions">
        <PostForm inline action="/console/outboxes/forget" csrf={c.csrf} once={newOnce(c)}>
          <input type="hidden" name="name" value={row.name} />
          <button type="submit">Remove</button>
        </PostForm>
      </div>
    </Note>
  );
}

/** Events that were refused for the same reason are one row. */
function Refused({ c, row, unknown }: { c: ConsoleContext; row: OutboxRow; unknown: readonly string[] }) {
  const { count: total, events } = row.refused, more = total - events.length;
  const groups = Map.groupBy(events, ({ type, message }) => `${type} ${message}`);
  return (
    <>
      <ul class="incidents">
        {Array.from(groups.values(), (alike) => <Alike c={c} row={row} events={alike} unknown={unknown} />)}
      </ul>
      {more > 0 ? <footer>{plural(more, "more event was", "more events were")} refused later.</footer> : null}
    </>
  );
}

function Alike({ c, row, events, unknown }: {
  c: ConsoleContext;
  row: OutboxRow;
  events: OutboxRow["refused"]["events"];
  unknown: readonly string[];
}) {
  const [{ id, type, message, fix, since }] = events as [typeof events[0]];
  const url = row.name.startsWith("/") ? "URL" : `postgres://USER:PASSWORD@${row.name}`;
  const drop = `pmail outbox drop ${events.map(({ id }) => id).join(",")} --postgres ${url}`;
  return (
    <li class="incident">
      <div>
        <h3 class="mono">{type}</h3>
        <p>{message} {fix}</p>
      </div>
      <p class="cost">
        <b>{count(events.length)}</b> {events.length === 1 ? "event" : "events"} refused since{" "}
        <Moment at={since} now={c.now} />
      </p>
      <div class="actions">{unknown.includes(type) ? <RegisterType c={c} type={type} /> : null}</div>
      <details>
        <summary>
          {events.length === 1
            ? "Which one, and how to correct or drop it"
            : "Which ones, and how to correct or drop them"}
        </summary>
        <ul>
          {events.map(({ tenant, owner }) => <li>{owner === null ? tenant : `${tenant} · ${owner}`}</li>)}
        </ul>
        <p>In the application's database, this corrects {events.length === 1 ? "it" : "the first"}:</p>
        <Code id={`correct-${id}`} label="The SQL that corrects it" text={correction(events[0]!)} wrap />
        <p>This drops {events.length === 1 ? "it" : "them"} permanently:</p>
        <Code id={`drop-${id}`} label="The command that drops them permanently" text={drop} wrap />
      </details>
    </li>
  );
}

/** The button after which events of a type go out. */
export function RegisterType({ c, type }: { c: ConsoleContext; type: string }) {
  return (
    <PostForm inline action="/console/outboxes/register" csrf={c.csrf} once={newOnce(c)}>
      <input type="hidden" name="name" value={type} />
      <button type="submit" class="primary" data-busy="Registering …">
        Register it<span class="sr">{`: ${type}`}</span>
      </button>
    </PostForm>
  );
}

/** Registers a type for all tenants, whatever its data. A type that somebody has registered stays as it is. */
export async function registerType(c: ConsoleContext): Promise<View> {
  const name = c.form.get("name") ?? "";
  const rows = await outboxesFor(c);
  const unknown = await Promise.all(rows.map((row) => unknownTypes(c.services.kv, row)));
  if (unknown.flat().includes(name)) {
    await c.api.call("PUT /v1/event-types/{name}", {
      params: { name },
      body: { schema: { type: "object" }, example: {} },
    });
  }
  return redirect("/console/outboxes?done=registered");
}

export async function forgetOutbox(c: ConsoleContext): Promise<View> {
  await c.api.call("DELETE /v1/outboxes/{name}", { params: { name: c.form.get("name") ?? "" } });
  return redirect("/console/outboxes");
}
