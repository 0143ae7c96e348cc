/** Calls `pylota.emit` in the application's transaction. It never resolves without an event in that transaction. */
import { fieldsOf, withTextIds } from "../arguments.js";
import { jsonOf } from "../json.js";
import { serializeEvent } from "../outbox/event.js";
import { refuseSurplusArguments } from "../call_checks.js";
import { connect, IN_TRANSACTION } from "./database.js";

export async function emit(db, given) {
  refuseSurplusArguments("emit()", arguments, 2);
  const event = withTextIds(fieldsOf(given)), { tenant, owner, type, data, event_id, channels } = event;
  if (!tenant) throw new TypeError("Cannot emit the event: it has no tenant. Pass { tenant, type, data }.");
  serializeEvent("", event); // An invalid event throws here, before it can abort the transaction.
  // Every parameter is text, which no driver converts. Older outboxes lack some of the named arguments.
  const params = [], text = (value) => `$${params.push(value)}::text`;
  const json = (value) => `${text(jsonOf(value))}::json`;
  const list = [text(tenant), owner ? text(owner) : "null::text", text(type), json(data)];
  if (event_id) list.push(`id => ${text(event_id)}`);
  if (channels) list.push(`channels => string_to_array(${text(channels.join(","))}, ',')`);
  for (const name of ["headers", "versions"]) if (event[name]) list.push(`${name} => ${json(event[name])}`);
  if (event.priority) list.push(`priority => ${text(event.priority)}`);
  const query = await connect(db, "emit the event");
  const [id] = await query(`select pylota.emit(${list})::text as value where ${IN_TRANSACTION}`, params);
  if (/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(id)) return id;
  const fix = "Pass the transaction in place of the pool or client, and await emit() before you commit.";
  throw new Error(`Cannot emit the event: db is not in a transaction. ${fix}`);
}
