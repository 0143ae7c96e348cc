/** The incidents of a place as a list. Each row has the action that fixes it, for those who may do it. */
import { holds, readsAnswers } from "../../../actors/accounts/reach.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { canRetry } from "../backlog/words.ts";
import { count } from "../format.ts";
import { costOf, hostOf, nameOf, titleOf, whyOf } from "../incident_words.ts";
import type { Incident, Now } from "../../../actors/incidents/incidents.ts";
import type { Place } from "../reach.ts";
import type { ConsoleContext } from "../table.ts";
import { eventsOf, needsPerson } from "../../../actors/incidents/trouble.ts";
import { Mark, PostForm, type Tone } from "../ui/kit.ts";
import { newOnce } from "./endpoint/acts.tsx";
import { RegisterType } from "./outboxes.tsx";
import { isUnverified } from "../../../lib/store/rows/endpoints.ts";

const TONES: Record<Incident["cause"], Tone> = {
  failing: "bad",
  code: "bad",
  given_up: "bad",
  stuck: "bad",
  stopped: "bad",
  unrouted: "bad",
  outbox_stopped: "bad",
  outbox_refused: "bad",
  backoff: "warn",
  behind: "warn",
  own_fault: "warn",
  catching_up: "ok",
  retrying: "idle",
  missed: "warn",
  throttled: "warn",
  rate_limited: "warn",
  held: "idle",
  paused: "idle",
  off: "idle",
};

/** Which endpoints the list shows for an incident of several (`endpoint/list.tsx`). */
const stateOf = ({ cause }: Incident): string =>
  cause === "failing" ? "failing" : cause === "off" ? "off" : "waiting";

/** So many incidents have a row. The title counts all. */
const MAX_ROWS = 20;

export function IncidentRows(
  { c, now, place, names }: {
    c: ConsoleContext;
    names: ReadonlyMap<TenantId, string>;
    now: Now;
    place: Place;
  },
) {
  const rest = now.incidents.length - MAX_ROWS;
  return (
    <section class="card" aria-label="Incidents">
      <ul class="incidents">
        {now.incidents.slice(0, MAX_ROWS).map((incident) => (
          <Row c={c} incident={incident} tenants={names} place={place} />
        ))}
      </ul>
      {rest > 0 || !now.complete
        ? (
          <footer>
            {rest > 0
              ? `${count(rest)} more not shown.`
              : `Only the endpoints with the most events were checked; there may be more incidents.`}
            <a href={`/console/${place.path}/endpoints?state=waiting`}>
              All endpoints with undelivered events
            </a>
          </footer>
        )
        : null}
    </section>
  );
}

function Row(
  { c, incident, tenants, place }: {
    c: ConsoleContext;
    incident: Incident;
    tenants: ReadonlyMap<TenantId, string>;
    place: Place;
  },
) {
  const tone = TONES[incident.cause], { key } = c.visitor;
  const said = readsAnswers(key) ? incident.said : null;
  const [what, more] = whyOf(incident, c.now);
  return (
    <li class="incident">
      <div>
        <h2>
          <span class={`mark ${tone}`}>
            <Mark tone={tone} />
          </span>
          <a href={linkOf(incident, place)}>{titleOf(incident)}</a>
          <small>{whose(incident, tenants, place)}</small>
        </h2>
        <p>
          {what === "" ? null : <b>{what}</b>}
          {more}
        </p>
        {said === null ? null : (
          <p class="said">
            <span class="sr">Response:</span>
            {said}
          </p>
        )}
      </div>
      <p class="cost">
        {incident.outbox?.row.unseen ? null : <b>{count(eventsOf(incident))}</b>} {costOf(incident, c.now)}
      </p>
      <div class="actions">
        <Act c={c} incident={incident} place={place} />
      </div>
    </li>
  );
}

function linkOf(incident: Incident, place: Place): string {
  const { cause, endpoints, outbox } = incident;
  if (outbox !== undefined) return "/console/outboxes";
  if (cause === "stuck" || cause === "unrouted") return "/console/dead-letters";
  return endpoints.length === 1
    ? `/console/endpoints/${endpoints[0]!.row.id}`
    : `/console/${place.path}/endpoints?state=${stateOf(incident)}`;
}

/** `Acme Retail · api.acme.com` */
function whose(
  { endpoints, outbox }: Incident,
  tenants: ReadonlyMap<TenantId, string>,
  place: Place,
): string {
  if (outbox !== undefined) return outbox.row.name;
  if (endpoints.length === 0) return "This service";
  const names = [
    ...new Set(
      endpoints.map(({ row }) => row.tenant_id === null ? "All customers" : tenants.get(row.tenant_id)!),
    ),
  ]
    .filter((name) => name !== "");
  const owners = place.scope.level === "tenant"
    ? ""
    : names.length > 3
    ? `${names.slice(0, 3).join(", ")} and ${count(names.length - 3)} more`
    : names.join(", ");
  const [first] = endpoints, host = hostOf(first!.row);
  const where = endpoints.length === 1 && !nameOf(first!.row).startsWith(host) ? host : "";
  return [owners, where].filter((part) => part !== "").join(" · ");
}

/** The actions that fix an incident. Whoever may only read is led to it. */
function Act({ c, incident, place }: { c: ConsoleContext; incident: Incident; place: Place }) {
  const { cause, endpoints } = incident, { key } = c.visitor;
  /** For those who hear one button after the other. */
  const which = <span class="sr">{`: ${titleOf(incident)}`}</span>;
  const open = (text: string, primary = true) => (
    <a class={primary ? "button primary" : "button"} href={linkOf(incident, place)}>{text}{which}</a>
  );
  if (cause === "stuck") {
    return (
      <>
        <PostForm inline action="/console/dead-letters/redrive" csrf={c.csrf} once={newOnce(c)}>
          <button type="submit" class="primary" data-busy="Retrying …">Retry jobs</button>
        </PostForm>
        {open("Review", false)}
      </>
    );
  }
  if (cause === "unrouted") return null;
  if (incident.outbox !== undefined) {
    const { unknown } = incident.outbox, [type] = unknown;
    if (unknown.length !== 1 || !holds(key, "events:write")) return open("Review");
    return (
      <>
        <RegisterType c={c} type={type!} />
        {open("Review", false)}
      </>
    );
  }
  const manage = holds(key, "webhooks:manage") && key.level !== "identity";
  const retried = manage ? endpoints.filter(canRetry) : [];
  const retry = retried.length === 0
    ? null
    : (
      <PostForm inline action={`/console/${place.path}/retry-now`} csrf={c.csrf} once={newOnce(c)}>
        {retried.map(({ row }) => <input type="hidden" name="webhook_id" value={row.id} />)}
        <button type="submit" class={cause === "backoff" ? "primary" : ""} data-busy="Retrying …">
          Retry now{which}
        </button>
      </PostForm>
    );
  if (endpoints.length > 1 || !manage) return [open(endpoints.length > 1 ? "Review" : "Open", false), retry];
  const base = `/console/endpoints/${endpoints[0]!.row.id}`;
  const form = (act: string, text: string, primary = true) => (
    <PostForm inline action={`${base}/${act}`} csrf={c.csrf} once={newOnce(c)}>
      <button type="submit" class={primary ? "primary" : ""}>{text}{which}</button>
    </PostForm>
  );
  switch (cause) {
    case "off":
      return [form("enable", "Enable"), open("Open", false)];
    case "paused":
      return [
        isUnverified(endpoints[0]!.row) ? form("verify", "Verify") : form("resume", "Resume"),
        open("Open", false),
      ];
    case "code":
      return [<a class="button primary" href={`${base}/transformation`}>Fix the code{which}</a>, retry];
    case "missed":
    case "given_up":
      return [<a class="button primary" href={`${base}/recover`}>Deliver them{which}</a>, retry];
    case "failing":
      return [open("Open"), retry, form("pause", "Pause", false)];
    default:
      return [open("Open", cause !== "backoff" && needsPerson(incident)), retry];
  }
}
