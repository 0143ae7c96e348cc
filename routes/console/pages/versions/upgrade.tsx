/** An endpoint's payload version: what changes in another one, a test in that version, and the upgrade or the way back. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { rankAt, versionOfRank } from "../../../../lib/events/payload_versions.ts";
import { PIECE_MS } from "../../../../lib/limits.ts";
import { readVersions } from "../../../../lib/store/events/version_list.ts";
import { isUnverified } from "../../../../lib/store/rows/endpoints.ts";
import { type ConsoleContext, type Html, redirect, type View } from "../../table.ts";
import { Card, Empty, Note, pager } from "../../ui/kit.ts";
import { mayManage, mayOperate } from "../endpoint/acts.tsx";
import { Act, baseOf } from "../endpoint/frame.tsx";
import { endpointOfPath } from "../endpoint/lookup.ts";
import { settingsFrame } from "../endpoint/settings/frame.tsx";
import { budgetOf } from "../event_type/json_field.tsx";
import { type Changes, readChanges } from "./changes.ts";
import { chosenVersion, noSuchVersion, VersionMenu, withVersion } from "./choice.tsx";
import { typeCard } from "./type_card.tsx";
import { versionWarnings } from "./warnings.tsx";

export async function versionPage(c: ConsoleContext, refusal?: ApiError): Promise<View> {
  const endpoint = await endpointOfPath(c),
    { row, place } = endpoint,
    chosen = await chosenVersion(c),
    { listed } = chosen;
  const own = versionOfRank(listed, rankAt(row)), to = versionOfRank(listed, chosen.rank);
  if (own === undefined || to === undefined) return redirect(`${baseOf(row)}/settings`);
  const changes = to !== own && holds(c.visitor.key, "events:read")
    ? await readChanges({ c, endpoint }, { listed, rank: own.rank }, chosen)
    : null;
  const test = (type: string | undefined, text: string, style: string): Html =>
    mayOperate(c.visitor, endpoint) && !isUnverified(row) && (
      <a
        class={style}
        href={withVersion(`${baseOf(row)}/test?type=${encodeURIComponent(type ?? "")}`, to.name)}
        data-dialog
      >
        {text}
      </a>
    );
  const types = changes?.types ?? [], cards: Html[] = [];
  for (const [i, type] of types.entries()) {
    const action = types.length > 1 && test(type.name, "Test this type", "button small");
    cards.push(
      await budgetOf(c).run(
        PIECE_MS,
        () => typeCard({ place, type, from: own.name, to: to.name, id: `type-${i}`, action }),
      ),
    );
  }
  const buttons = to !== own && mayOperate(c.visitor, endpoint) && [
    test(types[0]?.name, `Send test in ${to.name}`, "button"),
    mayManage(c.visitor, endpoint) && (
      <Act
        c={c}
        action={c.url.pathname}
        fields={{ payload_version: to.name }}
        class="button primary push"
        busy="Saving…"
      >
        {to.rank > own.rank ? "Upgrade" : "Go back"} to {to.name}
      </Act>
    ),
  ];
  const others = {
    ...chosen,
    listed: listed.filter((one) => one !== own),
    ...to === own && { name: "another version" },
  };
  const body = (
    <>
      {refusal && <Note tone="bad" title={refusal.message}>{refusal.fix}</Note>}
      {c.query.get("done") === "saved" && (
        <Note tone="ok" title={`Saved. New events are sent in ${own.name}.`} />
      )}
      <Card
        title="Payload version"
        hint={listed.length > 1 && <VersionMenu c={c} chosen={others} label="Compare with" />}
        footer={buttons}
      >
        <p>
          This endpoint receives version <b>{own.name}</b>
          {own === listed.at(-1) && ", which is the latest"}. A change applies to new events only. Waiting
          retries and resends keep their version, so the receiver should accept both for a while.
        </p>
        {changes?.next && (
          <p class="muted">More types follow on the next page, which may have other warnings.</p>
        )}
        {to !== own && await versionWarnings({ c, endpoint }, to, types)}
      </Card>
      {cards}
      {to !== own && types.length === 0 && <Card flush>{noChanges(c, changes)}</Card>}
      {changes && pager(c.url, changes.next, ["First types", "More types"])}
    </>
  );
  return { ...await settingsFrame(c, endpoint, "version", body), status: refusal?.status ?? 200 };
}

function noChanges(c: ConsoleContext, changes: Changes | null): Html {
  if (changes === null) return <Empty title="Your access does not include the schemas of event types" />;
  const types = changes.next || c.query.has("cursor")
    ? "this part of the endpoint's types"
    : "this endpoint's types";
  return (
    <Empty title={`No change is documented for ${types}`}>
      Only schemas and examples are compared.
    </Empty>
  );
}

export async function saveVersion(c: ConsoleContext): Promise<View> {
  await endpointOfPath(c);
  const listed = await readVersions(c.services.kv), payload_version = c.form.get("payload_version");
  try {
    if (!listed.some(({ name }) => name === payload_version)) throw noSuchVersion(listed);
    await c.api.call("PATCH /v1/webhooks/{webhook_id}", { params: c.params, body: { payload_version } });
  } catch (error) {
    if (listed.length > 0 && error instanceof ApiError && [400, 409].includes(error.status)) {
      return await versionPage(c, error);
    }
    throw error;
  }
  return redirect(withVersion(`${c.url.pathname}?done=saved`, payload_version!));
}
