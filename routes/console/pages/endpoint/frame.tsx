/** The head of an endpoint's pages: its name, status and URL, and what can be done with it. */
import { kindTitle } from "../../../../lib/destinations/kinds.ts";
import { type EndpointRow, isUnverified } from "../../../../lib/store/rows/endpoints.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { offers } from "../../offers.ts";
import type { Endpoint, Place } from "../../reach.ts";
import { EndpointBadge } from "../../status.tsx";
import type { ConsoleContext, Html } from "../../table.ts";
import { Copy, Form, Icon, Menu } from "../../ui/kit.ts";
import { mayChange, mayManage, mayOperate } from "./acts.tsx";
import { SettingNotices } from "./settings/notices.tsx";
import { AudienceMark } from "../../parts/audience.tsx";
import { listInScope } from "../../session/chosen_scope.ts";
import { rankAt, versionOfRank } from "../../../../lib/events/payload_versions.ts";
import { readVersions } from "../../../../lib/store/events/version_list.ts";
import { sourceLink } from "../../parts/source.tsx";

export const baseOf = ({ id }: Pick<EndpointRow, "id">): string => `/console/endpoints/${id}`;

export interface EndpointProps {
  c: ConsoleContext;
  endpoint: Endpoint & { place: Place };
}

/** @param p.hasUndelivered makes "Resend…" the primary button */
export function EndpointHead(p: EndpointProps & { hasUndelivered?: boolean }): Html {
  const { c, endpoint } = p, { row, place } = endpoint, base = baseOf(row);
  const operates = mayOperate(c.visitor, endpoint), isBelow = c.url.pathname !== base;
  return (
    <>
      <a class="back" href={isBelow ? base : listInScope(c, place, "endpoints")}>
        <Icon name="chevronLeft" />
        {isBelow ? "Deliveries" : "Endpoints"}
      </a>
      <div class="page-head endpoint-head">
        <div>
          <div class="row wrap" id="health">
            <h1>{row.url.endsWith(`//${nameOf(row)}`) ? new URL(row.url).host : nameOf(row)}</h1>
            <EndpointBadge endpoint={endpoint} now={c.now} />
            {(row.integration ?? row.destination) && kindTitle(row) !== nameOf(row) && (
              <span class="tag">{kindTitle(row)}</span>
            )}
            <AudienceMark row={row} />
          </div>
          <div class="row muted">
            <span class="clip" id="endpoint-url">{row.url}</span>
            <Copy of="endpoint-url" label="Copy URL" />
          </div>
          {row.source
            ? <p class="muted">Source: {sourceLink(c.visitor, row.source)}</p>
            : <VersionLine {...p} />}
        </div>
        <div class="row wrap actions">
          {operates && !isUnverified(row) && (
            <a class="button" href={`${base}/test`} data-dialog>
              <Icon name="send" />Send test
            </a>
          )}
          {!isBelow && c.visitor.key.level !== "identity" && (
            <a class="button" href={`${base}/history`}>History</a>
          )}
          {!isBelow && (
            <a class="button" href={`${base}/settings`}>
              <Icon name="settings2" />Settings
            </a>
          )}
          {operates && offers(c, "resend") && (
            <a class={p.hasUndelivered ? "button primary" : "button"} href={`${base}/resend`} data-dialog>
              Resend…
            </a>
          )}
          {row.deleted_at === null && <MoreActions {...p} />}
        </div>
      </div>
      <SettingNotices c={c} endpoint={endpoint} />
    </>
  );
}

async function VersionLine({ c, endpoint: { row } }: EndpointProps): Promise<Html> {
  const listed = await readVersions(c.services.kv),
    own = versionOfRank(listed, rankAt(row)),
    last = listed.at(-1);
  if (own === undefined || row.deleted_at !== null || row.source) return "";
  return (
    <div class="row wrap muted" id="payload-version">
      Payload version {own.name}{" "}
      {own !== last && mayManage(c.visitor, { row }) && (
        <a class="link" href={`${baseOf(row)}/settings/version`}>Upgrade available: {last!.name}</a>
      )}
    </div>
  );
}

function MoreActions({ c, endpoint: { row } }: EndpointProps): Html {
  const base = baseOf(row);
  const act = (verb: string): Html => (
    <Act c={c} class="" action={`${base}/${verb.toLowerCase()}`}>{verb}</Act>
  );
  const setup = <a href={`${base}/setup`}>Setup</a>;
  const pause = row.enabled && !isUnverified(row) && act(row.paused_at ? "Resume" : "Pause");
  if (!mayManage(c.visitor, { row })) {
    const only = mayChange(c.visitor, { row }) && (row.enabled ? pause : act("Enable"));
    return <Menu id="endpoint-actions">{setup}{only}</Menu>;
  }
  return (
    <Menu id="endpoint-actions">
      {setup}
      <a href={`${base}/rotate-secret`} data-dialog>Rotate secret…</a>
      {pause}
      <a href={`${base}/cancel`} data-dialog>Cancel deliveries…</a>
      {act(row.enabled ? "Disable" : "Enable")}
      <a class="toned bad" href={`${base}/delete`} data-dialog>Delete…</a>
    </Menu>
  );
}

interface ActProps {
  c: ConsoleContext;
  action: string;
  fields?: Record<string, string>;
  class?: string;
  /** The button's label while the form is sent. */
  busy?: string;
  children?: Html;
}

/** A button that does one thing at once. `fields` are sent with it. */
export const Act = ({ c, action, fields, ...p }: ActProps): Html => (
  <Form c={c} inline action={action} values={fields}>
    <button type="submit" class={p.class ?? "button"} data-busy={p.busy}>
      {p.children}
    </button>
  </Form>
);
