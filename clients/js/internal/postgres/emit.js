/** Calls `pylota.emit` in the application's transaction. It never resolves without an event in that transaction. */
import { fieldsOf, withTextIds } from "../arguments.js";
import { jsonOf } from "../json.js";
import { serializeEvent } from "../outbox/event.js";
import { warnOfSurplusArguments } from "../warnings.js";
import { IN_TRANSACTION, probe, queryOf } from "./database.js";

const ACTION = "emit the event", UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

export async function emit(db, event) {
  warnOfSurplusArguments("emit()", arguments, 2);
  const query = queryOf(db, ACTION), fields = withTextIds(fieldsOf(event));
  const { tenant, owner, type, data, event_id, channels, headers, versions, priority } = fields;
  if (!tenant) throw new TypeError(`Cannot ${ACTION}: it has no tenant. Pass { tenant, type, data }.`);
  serializeEvent("", fields); // An invalid event throws here, before it can abort the transaction.
  // Every parameter is text, which no driver converts. Older outboxes lack some of the named arguments.
  const params = [], text = (value) => `$${params.push(value)}::text`;
  const json = (value) => `${text(jsonOf(value))}::json`;
  const list = [text(tenant), owner ? text(owner) : "null::text", text(type), json(data)];
  if (event_id) list.push(`id => ${text(event_id)}`);
  if (channels) list.push(`channels => string_to_array(${text(channels.join(","))}, ',')`);
  if (headers) list.push(`headers => ${json(headers)}`);
  if (versions) list.push(`versions => ${json(versions)}`);
  if (priority) list.push(`priority => ${text(priority)}`);
  await probe(query, ACTION);
  const [id] = await query(
    `select pylota.emit(${list.join(", ")})::text as value where ${IN_TRANSACTION}`,
    params,
  );
  if (UUID.test(id)) return id;
  throw new Error(
    `Cannot ${ACTION}: db is not in a transaction, so the event would not depend on your commit. ` +
      "Pass the transaction in place of the pool or client, and await emit() before you commit.",
  );
}
