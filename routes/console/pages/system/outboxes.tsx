/** The outboxes in applications' databases: what waits, what was rejected, and what to do about it. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { correction, whyStopped } from "../../../../actors/outbox/relay/outboxes.ts";
import { HelpLink } from "../../help/links.tsx";
import type { OutboxRow } from "../../../../lib/store/rows/outboxes.ts";
import { scopeDenied } from "../../../server/scope.ts";
import { count, moment, plural, span } from "../../format.ts";
import { unknownTypes } from "../../../../actors/incidents/outbox_trouble.ts";
import { type ConsoleContext, type Html, redirect, type View } from "../../table.ts";
import { Card, Code, Facts, Fold, Moment, Note, Pill } from "../../ui/kit.ts";
import { Act } from "../endpoint/frame.tsx";
import { faultWords } from "./outbox_words.ts";

const INSTALL = `pylota-webhooks outbox install --postgres postgres://USER:PASSWORD@HOST/DATABASE`;

export async function outboxesCard(c: ConsoleContext): Promise<Html> {
  const urgent = (row: OutboxRow) => whyStopped(row, c.now) !== null ? 0 : row.refused.count > 0 ? 1 : 2;
  const rows = (await outboxesFor(c)).sort((a, b) => urgent(a) - urgent(b));
  const unknown = await Promise.all(rows.map((row) => unknownTypes(c.services.kv, row)));
  return (
    <Card
      id="outboxes"
      title="Outboxes"
      hint={<HelpLink topic="outbox" visitor={c.visitor} />}
      flush={rows.length > 0}
    >
      {rows.length > 0 ? rows.map((row, i) => <Outbox c={c} row={row} unknown={unknown[i]!} />) : (
        <>
          <p class="muted">
            With an outbox, your application emits events in its own PostgreSQL transactions.
          </p>
          <Code id="install" label="Install an outbox" text={INSTALL} wrap />
        </>
      )}
    </Card>
  );
}

/** @throws ApiError for any key but the platform's */
function outboxesFor({ services, visitor }: ConsoleContext): Promise<OutboxRow[]> {
  if (visitor.key.level !== "platform") throw scopeDenied("it needs a platform-level key");
  return services.outboxes.list();
}

interface OutboxProps {
  c: ConsoleContext;
  row: OutboxRow;
  /** The types that can be registered. */
  unknown: readonly string[];
}

function Outbox(p: OutboxProps): Html {
  const { c, row } = p, stopped = whyStopped(row, c.now), { name, waiting, oldest_at, refused } = row;
  const fault = stopped === null ? null : faultWords(stopped, row, c.now),
    more = refused.count - refused.events.length;
  const mayChange = holds(c.visitor.key, "platform:ops");
  const byReason = Map.groupBy(refused.events, ({ type, message }) => `${type} ${message}`);
  return (
    <div class="card-body stack outbox">
      <div class="row wrap">
        <h3 class="break">{name}</h3>
        {fault ? <Pill tone="bad">Stopped</Pill> : <Pill tone="ok">Running</Pill>}
        <span class="push">
          {fault && mayChange && <Act c={c} action="/console/outboxes/forget" fields={{ name }}>Remove</Act>}
        </span>
      </div>
      <Facts
        of={{
          Pending: row.unseen || fault && waiting === 0 ? "Unknown" : count(waiting),
          Oldest: oldest_at && span(c.now - oldest_at),
          Rejected: count(refused.count) + (more > 0 ? ` (${count(more)} not shown)` : ""),
          "Last seen": <Moment at={row.told_at} now={c.now} />,
        }}
      />
      {fault && (
        <Note tone="bad" title={fault[0]}>
          {fault[1]}{" "}
          {mayChange && stopped !== "silent" && "If it is no longer in PM_OUTBOX, remove it from this list."}
        </Note>
      )}
      {Array.from(byReason.values(), (events) => <Rejected {...p} events={events} />)}
    </div>
  );
}

/** Events that were rejected for the same reason. */
function Rejected(
  { c, row, unknown, events }: OutboxProps & { events: OutboxRow["refused"]["events"] },
): Html {
  const { id, type, message, fix, since } = events[0]!;
  const url = row.name.startsWith("/") ? "URL" : `postgres://USER:PASSWORD@${row.name}`;
  const drop = `pylota-webhooks outbox drop ${events.map(({ id }) => id).join(",")} --postgres ${url}`;
  return (
    <Note
      tone="warn"
      title={`${type}: ${plural(events.length, "event")} rejected since ${moment(since, c.now)}`}
    >
      <div class="stack tight">
        <p>{message} {fix}</p>
        {unknown.includes(type) && holds(c.visitor.key, "platform:ops") &&
          holds(c.visitor.key, "events:write") && (
          <div>
            <RegisterType c={c} type={type} />
          </div>
        )}
        <Fold summary="Correct or drop">
          <div class="stack tight">
            <ul>
              {events.map(({ tenant, owner }) => <li>{owner === null ? tenant : `${tenant} · ${owner}`}</li>)}
            </ul>
            <Code id={`correct-${id}`} label="Correct the first in SQL" text={correction(events[0]!)} wrap />
            <Code id={`drop-${id}`} label="Drop permanently" text={drop} wrap />
          </div>
        </Fold>
      </div>
    </Note>
  );
}

/** The button after which events of a type go out. */
const RegisterType = ({ c, type }: { c: ConsoleContext; type: string }): Html => (
  <Act c={c} class="button small" action="/console/outboxes/register" fields={{ name: type }}>
    Register it<span class="sr">{`: ${type}`}</span>
  </Act>
);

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
  return redirect("/console/system?done=registered");
}

export async function forgetOutbox(c: ConsoleContext): Promise<View> {
  await c.api.call("DELETE /v1/outboxes/{name}", { params: { name: c.form.get("name") ?? "" } });
  return redirect("/console/system");
}
