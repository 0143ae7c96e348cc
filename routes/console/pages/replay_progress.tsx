/** How far a replay is: how many of its events were delivered, are retried, went dead or still wait. */
import { notFound } from "../../../lib/errors.ts";
import type { DeliveryState } from "../../../lib/store/rows/attempts.ts";
import { consoleKeys } from "../../../lib/store/rows/console.ts";
import { readStates } from "../../../actors/delivery/attempts/delivery_state.ts";
import { count, plural } from "../format.ts";
import { endpointOf } from "../reach.ts";
import { nameOf } from "../incident_words.ts";
import { type ConsoleContext, page, type PageView } from "../table.ts";
import { Card, Head, LiveBar } from "../ui/kit.ts";

export async function replayProgress(c: ConsoleContext): Promise<PageView> {
  const { kv } = c.services;
  const { row, place } = await endpointOf({ kv, key: c.visitor.key }, c.params.webhook_id!);
  const { value: run } = await kv.get(consoleKeys.replayRun(row.id, c.params.run!));
  if (run === null) throw notFound("route");
  const states = await readStates(kv, row.id, run.events.map(({ key }) => key));
  const came = { delivered: 0, retrying: 0, dead: 0, skipped: 0, waiting: 0 };
  for (const [i, { row: state }] of states.entries()) came[stateOf(state, run.events[i]!.first)]++;
  const total = run.events.length,
    tried = total - came.waiting,
    over = came.delivered + came.dead + came.skipped;
  return page(
    "Replay",
    <>
      <Head
        title="Replay"
        lead={nameOf(row)}
        crumbs={[
          [`/console/${place.path}`, place.name],
          [`/console/${place.path}/endpoints`, "Endpoints"],
          [`/console/endpoints/${row.id}`, nameOf(row)],
        ]}
      >
        <LiveBar id="progress" refresh={c.url.pathname} />
      </Head>
      <div id="progress" class="stack" {...(over < total ? { "data-live": "1500" } : {})}>
        <Card
          title={came.waiting === 0 ? "All were tried" : "Under way"}
          hint={`${count(tried)} of ${plural(total, "event")} tried`}
        >
          <div class="form">
            <progress max={Math.max(1, total)} value={tried} aria-label="Events tried">
              {tried} of {total}
            </progress>
            <dl class="facts">
              <dt>Delivered</dt>
              <dd>{count(came.delivered)}</dd>
              <dt>Failed, retrying</dt>
              <dd>{count(came.retrying)}</dd>
              <dt>Dead</dt>
              <dd>{count(came.dead)}</dd>
              {came.skipped === 0 ? null : (
                <>
                  <dt>Skipped by the code</dt>
                  <dd>{count(came.skipped)}</dd>
                </>
              )}
              <dt>Waiting</dt>
              <dd>{count(came.waiting)}</dd>
            </dl>
            <p class="muted">
              It continues if you close this page. What fails is retried on the schedule of every delivery.
            </p>
          </div>
        </Card>
      </div>
      <p class="actions">
        <a class="button" href={`/console/endpoints/${row.id}`}>To the endpoint</a>
      </p>
    </>,
    { place, nav: "endpoints" },
  );
}

/** What became of one event of a replay. A later replay of the same event counts, too. */
function stateOf(
  state: DeliveryState | null,
  first: number,
): "delivered" | "retrying" | "dead" | "skipped" | "waiting" {
  if (state === null || state.attempt < first) return "waiting";
  if (state.status === "succeeded") return "delivered";
  return state.status === "dead" || state.status === "skipped" ? state.status : "retrying";
}
