/** The `type` column of `pylota.outbox`, which also holds an event's channels. `outbox.sql` says why. */

const SEPARATOR = " channels:";

/** `order.paid channels:project_7,eu` is `{ type: "order.paid", channels: ["project_7", "eu"] }`. */
export function splitTypeColumn(column: string): { type: string; channels?: string[] } {
  const at = column.indexOf(SEPARATOR);
  if (at === -1) return { type: column };
  return { type: column.slice(0, at), channels: column.slice(at + SEPARATOR.length).split(",") };
}
