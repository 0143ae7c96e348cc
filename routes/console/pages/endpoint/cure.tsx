/** The action that ends an endpoint's delay, for its page and for the dashboard. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import type { Waiting } from "../../../../actors/incidents/waiting.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { mayManage } from "./acts.tsx";
import { Form } from "../../ui/kit.ts";

interface CureProps {
  c: ConsoleContext;
  endpoint: Pick<Waiting, "row" | "delay" | "blockers">;
  /** Ends the button's name for a screen reader, where a page has several. */
  which?: Html;
}

/** Skips the one event that blocks others. With several, it leads to their list. */
export function SkipBlocker({ c, endpoint: { row, blockers }, which }: CureProps): Html {
  const [first] = blockers, base = `/console/endpoints/${row.id}`;
  if (first === undefined || !mayManage(c.visitor, { row })) return null;
  return blockers.length > 1
    ? <a class="button small" href={`${base}#owners`}>Unblock…{which}</a>
    : (
      <Form c={c} inline action={`${base}/skip`} values={{ event_id: first.id }}>
        <button type="submit" class="button small">Skip{which}</button>
      </Form>
    );
}

/** Null: the visitor can do nothing about it here. */
export function DelayCure(p: CureProps): Html {
  const { c: { visitor }, endpoint: { row, delay }, which } = p;
  if (!delay?.late) return null;
  if (delay.cause === "blocked") return <SkipBlocker {...p} />;
  if (delay.cause === "rate_limited" && mayManage(visitor, { row })) {
    return (
      <a class="button small" href={`/console/endpoints/${row.id}/settings/delivery`}>
        Change the limit{which}
      </a>
    );
  }
  const isOperator = !visitor.portal && holds(visitor.key, "platform:read");
  return delay.cause === "service" && isOperator
    ? <a class="button small" href="/console/system">Check the system{which}</a>
    : null;
}
