/** Dead letters: jobs that kept failing on our side, each with a button that puts it back in line. */
import { ApiError } from "../../../lib/errors.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { nameOf } from "../../api/endpoints/name.ts";
import { count } from "../format.ts";
import type { DeadLetterShown, List } from "../shapes.ts";
import { type ConsoleContext, page, type PageView, redirect, type View } from "../table.ts";
import { Card, CopyId, Empty, Head, Note, pager, PostForm, Table, Th, Time } from "../ui/kit.ts";
import { newOnce } from "./endpoint/acts.tsx";
import { AudienceMark } from "../parts/audience.tsx";
import { endpointRows } from "../reach.ts";

export async function deadLetters(c: ConsoleContext): Promise<PageView> {
  const list = await c.api.call<List<DeadLetterShown>>("GET /v1/platform/dlq", {
    query: { cursor: c.query.get("cursor") ?? undefined },
  });
  const ids = list.data.flatMap(({ webhook_id }) => webhook_id === null ? [] : [webhook_id as EndpointId]);
  const rows = await endpointRows({ kv: c.services.kv, key: c.visitor.key }, ids);
  const names = new Map<string, string>(
    ids.map((id, i) => [id, rows[i] ? nameOf(rows[i]) : id]),
  );
  return page(
    "Dead letters",
    <>
      <Head
        title="Dead letters"
        lead="Jobs that failed 13 times inside the service. Nothing is lost: fix the cause, then redrive them."
      >
        {list.data.length < 2
          ? null
          : (
            <PostForm inline action="/console/dead-letters/redrive" csrf={c.csrf} once={newOnce(c)}>
              <button type="submit" class="primary" data-busy="Redriving …">Redrive all</button>
            </PostForm>
          )}
      </Head>
      <div class="stack">
        {c.query.has("done")
          ? <Note tone="ok" title="Queued again. It runs at once, with its failure count reset." />
          : null}
        <Card title="Waiting for an operator" flush footer={pager(c.url, list.next_cursor)}>
          {list.data.length === 0
            ? (
              <Empty title="No dead letters">
                No job has failed inside the service. For failing endpoints, see their deliveries.
              </Empty>
            )
            : (
              <Table
                label="Dead letters"
                head={
                  <>
                    <Th>Since</Th>
                    <Th>Stage</Th>
                    <Th>Error</Th>
                    <Th num>Events</Th>
                    <Th>Endpoint</Th>
                    <Th>Action</Th>
                  </>
                }
              >
                {list.data.map((item) => (
                  <tr>
                    <td class="nowrap">
                      <Time at={Date.parse(item.created_at)} now={c.now} />
                    </td>
                    <td>{item.kind === "fanout" ? "Fan-out" : "Delivery"}</td>
                    <td class="mono">{item.error}</td>
                    <td class="num">{count(item.events)}</td>
                    <td class="wrap">
                      {item.webhook_id === null
                        ? <span class="muted">–</span>
                        : <a href={`/console/endpoints/${item.webhook_id}`}>{names.get(item.webhook_id)}</a>}
                      <AudienceMark row={rows[ids.indexOf(item.webhook_id as EndpointId)]} />
                    </td>
                    <td>
                      <PostForm
                        inline
                        action={`/console/dead-letters/${item.id}/redrive`}
                        csrf={c.csrf}
                        once={newOnce(c)}
                      >
                        <button type="submit" class="small-button">
                          Redrive<span class="sr">{` ${item.id}`}</span>
                        </button>
                      </PostForm>
                      <CopyId id={item.id} />
                    </td>
                  </tr>
                ))}
              </Table>
            )}
        </Card>
      </div>
    </>,
    { nav: "system" },
  );
}

/** Puts the newest hundred back in line. Those that another operator put back meanwhile are passed over. */
export async function redriveAll(c: ConsoleContext): Promise<View> {
  const { data } = await c.api.call<List<DeadLetterShown>>("GET /v1/platform/dlq", {
    query: { limit: "100" },
  });
  for (const { id } of data) {
    try {
      await c.api.call("POST /v1/platform/dlq/{dead_letter_id}/redrive", { params: { dead_letter_id: id } });
    } catch (error) {
      if (!(error instanceof ApiError) || error.status !== 404) throw error;
    }
  }
  return redirect("/console/dead-letters?done=redriven");
}

export async function redrive(c: ConsoleContext): Promise<View> {
  await c.api.call("POST /v1/platform/dlq/{dead_letter_id}/redrive", {
    params: { dead_letter_id: c.params.dead_letter_id! },
    once: c.form.get("once"),
  });
  return redirect("/console/dead-letters?done=redriven");
}
