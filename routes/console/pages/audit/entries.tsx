/** The table of audit entries, which the audit log and an endpoint's history share. */
import { traitsOfField } from "../../../../actors/accounts/endpoints/settings/all.ts";
import type { DisabledReason } from "../../../../lib/failures/disabled_reasons.ts";
import { MASK } from "../../../../lib/http/auth/credentials.ts";
import type { FieldChange } from "../../../../lib/store/rows/audit.ts";
import { auditNames, type Named } from "../../../api/audit/names.ts";
import type { AuditShown } from "../../../api/audit/routes.ts";
import type { List } from "../../shapes.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Moment, Table, Th } from "../../ui/kit.ts";
import { entryText, settingText } from "./actions.ts";

/** Requests of the API for one page. Each scans a bounded number of rows, and may find none. */
const MAX_SCANS = 5;
const OPEN_CHANGES = 4;

const DISABLED_BECAUSE: Record<DisabledReason, string> = {
  gone: "The receiver responded with 410 Gone.",
  failing: "Every attempt failed for 24 hours or more.",
  requested: "The receiver asked for it.",
};

export async function readEntries(
  c: ConsoleContext,
  route: `GET ${string}`,
  filters: object = {},
): Promise<List<AuditShown>> {
  for (let scans = 1, cursor = c.query.get("cursor") ?? undefined;; scans++) {
    const list: List<AuditShown> = await c.api.call(route, {
      params: c.params,
      query: { ...filters, cursor },
    });
    if (list.data.length > 0 || list.next_cursor === null || scans === MAX_SCANS) return list;
    cursor = list.next_cursor;
  }
}

/** @param columns what the entries do not all share */
export async function entryTable(
  c: ConsoleContext,
  entries: AuditShown[],
  columns: ("Subject" | "Tenant")[],
): Promise<Html> {
  const { key, portal } = c.visitor, names = await auditNames({ kv: c.services.kv, key }, entries);
  const head = ["Action", ...columns, "Actor", "Time"].map((text) => <Th>{text}</Th>);
  const rows = entries.map((entry, i) => {
    const { action, at } = entry, { subject, tenant, actor } = names[i]!;
    const changes = entry.changes.filter(({ field }) => !portal || !traitsOfField(field)?.isInternal);
    return (
      <tr class="audit-entry">
        <td>
          <b>{entry.unchanged ? "Saved without changes" : entryText(action, changes)}</b>
          {columns.length > 0 && <small class="mono">{action}</small>}
          <Changes action={action} changes={changes} />
        </td>
        {columns.map((column) => <NameCell named={column === "Subject" ? subject : tenant} />)}
        <NameCell named={portal ? actorInPortal(entry) : actor} />
        <td class="muted">
          <Moment at={Date.parse(at)} now={c.now} seconds />
        </td>
      </tr>
    );
  });
  return <Table label="Changes" head={head}>{rows}</Table>;
}

/** The portal knows no keys, levels or operators. */
function actorInPortal({ actor: { type, id, name, email, link_created_by } }: AuditShown): Named {
  if (type === "person") return { text: "Support" };
  if (type !== "portal") return { text: type === "service" ? "Automatic" : "The application or support" };
  if (link_created_by?.type === "person") return { text: "A link from support" };
  const user = name ?? email ?? id;
  return user === null ? { text: "A portal user" } : { text: user, note: name && email || "Portal user" };
}

function Changes({ action, changes }: Pick<AuditShown, "action" | "changes">): Html {
  const isEdit = action === "webhook.updated" || action === "webhook.disabled";
  const lines = changes.filter(({ field }) => !isEdit || field !== "enabled" && field !== "paused").map((
    change,
  ) => (
    <li>
      <span class="muted">{action.startsWith("webhook.") ? settingText(change.field) : change.field}</span>
      {" "}
      {action.endsWith(".deleted") || action === "sign_in.ended"
        ? <del>{valueText(change.old)}</del>
        : <Values {...change} />}
    </li>
  ));
  if (lines.length === 0) return null;
  const list = <ul class="changes">{lines}</ul>;
  return lines.length <= OPEN_CHANGES ? list : (
    <details>
      <summary>
        <span class="link">Show {lines.length} fields</span>
      </summary>
      {list}
    </details>
  );
}

function Values({ field, old, new: next, redacted, truncated }: FieldChange): Html {
  if ([old, next].every((value) => value === null || value === MASK)) {
    return old === null ? "set" : next === null ? "removed" : "changed";
  }
  if (field === "disabled_reason") return DISABLED_BECAUSE[next as DisabledReason];
  if (
    Array.isArray(old) && Array.isArray(next) && [...old, ...next].every((item) => typeof item === "string")
  ) {
    const added = next.filter((item) => !old.includes(item)),
      removed = old.filter((item) => !next.includes(item));
    if (added.length + removed.length > 0) {
      return (
        <>
          {added.length > 0 && (
            <>
              added <ins>{valueText(added)}</ins>
              {" "}
            </>
          )}
          {removed.length > 0 && (
            <>
              removed <del>{valueText(removed)}</del>
            </>
          )}
        </>
      );
    }
  }
  const from = valueText(old), to = next === null ? "not set" : valueText(next);
  if (from === to && (redacted || truncated)) {
    return (
      <>
        <ins>{to}</ins> changed in a hidden part
      </>
    );
  }
  return (
    <>
      {old !== null && (
        <>
          <del>{from}</del>
          {" → "}
        </>
      )}
      <ins>{to}</ins>
    </>
  );
}

function valueText(value: unknown): string {
  if (typeof value === "boolean") return value ? "on" : "off";
  if (Array.isArray(value)) return value.map(valueText).join(", ") || "none";
  return typeof value === "string" && value !== "" ? value : JSON.stringify(value);
}

const NameCell = ({ named }: { named: Named | null }): Html => (
  <td>
    {named && (
      <a class={named.href ? "clip link" : "clip"} href={named.href} title={named.text}>{named.text}</a>
    )}
    {named?.note && <small>{named.note}</small>}
  </td>
);
