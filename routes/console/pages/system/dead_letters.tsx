/** Dead letters: jobs that kept failing on our side, each with a button that puts it back in line. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { ApiError } from "../../../../lib/errors.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { count } from "../../format.ts";
import type { DeadLetterShown, List } from "../../shapes.ts";
import { type ConsoleContext, type Html, redirect, type View } from "../../table.ts";
import { Card, CopyId, Empty, pager, Table, Th, Time } from "../../ui/kit.ts";
import { AudienceMark } from "../../parts/audience.tsx";
import { endpointRows } from "../../reach.ts";
import { Act } from "../endpoint/frame.tsx";
import { DamagedRows } from "./damaged_rows.tsx";

export async function deadLettersCard(c: ConsoleContext): Promise<Html> {
  const list = await c.api.call<List<DeadLetterShown>>("GET /v1/platform/dlq", {
    query: { cursor: c.query.get("cursor") ?? undefined },
  });
  const jobs = list.data.filter(({ row }) => !row), damaged = list.data.filter(({ row }) => row);
  const ids = list.data.flatMap(({ webhook_id }) => webhook_id === null ? [] : [webhook_id as EndpointId]);
  const rows = await endpointRows({ kv: c.services.kv, key: c.visitor.key }, ids);
  const mayResend = holds(c.visitor.key, "platform:ops");
  const row = ({ id, kind, error, events, webhook_id, created_at }: DeadLetterShown): Html => {
    const endpoint = rows.find((one) => one?.id === webhook_id);
    return (
      <tr>
        <td>
          <code>{error}</code>
          <small>{kind === "fanout" ? "Fan-out" : "Delivery"}</small>
        </td>
        <td class="break">
          {webhook_id && (
            <a href={`/console/endpoints/${webhook_id}`}>{endpoint ? nameOf(endpoint) : webhook_id}</a>
          )}
          <AudienceMark row={endpoint} />
        </td>
        <td>{count(events)}</td>
        <td>
          <Time at={Date.parse(created_at)} now={c.now} />
        </td>
        <td class="num">
          <CopyId id={id} />
          {mayResend && (
            <Act c={c} class="button small" action={`/console/dead-letters/${id}/redrive`}>
              Resend<span class="sr">{` ${id}`}</span>
            </Act>
          )}
        </td>
      </tr>
    );
  };
  const head = ["Error", "Endpoint", "Events", "Since", null].map((text) => <Th>{text}</Th>);
  const hint = jobs.length > 0 && [
    `These jobs failed 13 times inside the service. ${
      mayResend ? "Fix the cause, then resend." : "An admin can resend them."
    }`,
    mayResend && jobs.length > 1 && (
      <Act key="all" c={c} action="/console/dead-letters/redrive">Resend all</Act>
    ),
  ];
  const footer = pager(c.url, list.next_cursor);
  const ofRows = damaged.length > 0 && <DamagedRows c={c} letters={damaged} footer={footer} />;
  if (ofRows && jobs.length === 0) return ofRows;
  return (
    <>
      <Card id="dead-letters" title="Dead letters" hint={hint} flush footer={!ofRows && footer}>
        {jobs.length > 0
          ? <Table label="Dead letters" head={head}>{jobs.map(row)}</Table>
          : <Empty icon="circleCheck" title="No dead letters">No job has failed inside the service.</Empty>}
      </Card>
      {ofRows}
    </>
  );
}

/** Puts the newest hundred back in line. Those that another operator put back meanwhile are passed over. */
export async function redriveAll(c: ConsoleContext): Promise<View> {
  const { data } = await c.api.call<List<DeadLetterShown>>("GET /v1/platform/dlq", {
    query: { limit: "100" },
  });
  for (const { id } of data.filter(({ row }) => !row)) {
    try {
      await c.api.call("POST /v1/platform/dlq/{dead_letter_id}/redrive", { params: { dead_letter_id: id } });
    } catch (error) {
      if (!(error instanceof ApiError) || error.status !== 404) throw error;
    }
  }
  return redirect("/console/system?done=redriven");
}

export async function redrive(c: ConsoleContext): Promise<View> {
  const { row } = await c.api.call<DeadLetterShown>("POST /v1/platform/dlq/{dead_letter_id}/redrive", {
    params: { dead_letter_id: c.params.dead_letter_id! },
    once: c.form.get("once"),
  });
  return redirect(`/console/system?done=${row ? "cleared" : "redriven"}`);
}
