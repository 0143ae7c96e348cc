// Sends the rows of webhook_outbox, and deletes each only after the service has accepted it.
import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { BatchError, Pylota, PylotaError } from "pylota";

const BATCH_ROWS = 200, POLL_MS = 500, OUTAGE_MS = 5_000, MAX_DELAY_S = 3_600;

/** Returns a function that runs one statement. `url` is mysql://…, or the path of an SQLite file. */
async function connect(url) {
  if (url.startsWith("mysql://")) {
    const mysql = await import("mysql2/promise");
    const connection = await mysql.createConnection({ uri: url, jsonStrings: true });
    return async (sql, values) => (await connection.query(sql, values))[0];
  }
  if (!existsSync(url)) {
    throw new Error("DATABASE_URL is neither mysql://… nor the path of an existing file.");
  }
  const database = new (await import("node:sqlite")).DatabaseSync(url, { timeout: 30_000 });
  return (sql, values = []) => database.prepare(sql).all(...values);
}

// Numbers keep their digits. JSON.parse alone would round a 64-bit id.
const parse = (text) =>
  JSON.parse(text, (_, value, { source }) => typeof value === "number" ? JSON.rawJSON(source) : value);

/** Returns a result for each row. The client splits the rows into requests within the service's limits. */
async function send(hooks, rows) {
  try {
    return await hooks.sendBatch(rows.map(({ event_id, tenant, owner, type, data }) => (
      { event_id, tenant, owner: owner ?? undefined, type, data: parse(data) }
    )));
  } catch (error) {
    if (error instanceof BatchError) return error.results;
    if (error instanceof PylotaError && ![400, 413].includes(error.status)) throw error;
    // One row may have spoilt the whole request, so each gets its own.
    if (rows.length === 1) return [{ error }];
    const results = [];
    for (const row of rows) results.push(...await send(hooks, [row]));
    return results;
  }
}

/** Exits unless the table is this service's. The service is recorded in a row, so that every dump takes it along. */
async function requireOwnTable(query, service) {
  const marks = await query("select owner from webhook_outbox where retry_at = -1");
  const other = marks.find(({ owner }) => owner !== service);
  if (other !== undefined) {
    console.error(`Cannot relay to ${service}: the table holds events of ${other.owner}, as a copy does.
To discard all its events: delete from webhook_outbox;
To keep and send them: delete from webhook_outbox where retry_at = -1;`);
    process.exit(1);
  }
  if (marks.length > 0) return;
  // With a random negative id, the row comes first in a dump, and fits into any other table.
  await query(
    "insert into webhook_outbox (id, tenant, owner, type, data, retry_at) values (?, '', ?, '', '{}', -1)",
    [-randomInt(1, 2 ** 47), service],
  );
}

const query = await connect(process.env.DATABASE_URL);
const hooks = new Pylota(process.env.PYLOTA_KEY, { url: process.env.PYLOTA_URL });
const now = () => Math.floor(Date.now() / 1_000);
const waitForService = async (error) => {
  console.error(`Cannot send: ${error.message}`);
  await sleep(OUTAGE_MS);
};

let service;
while (service === undefined) service = await hooks.service.get().catch(waitForService);
while (true) {
  // No cursor: a row with a lower id may commit later.
  const rows = await query(
    `select * from webhook_outbox where retry_at between 0 and ? order by retry_at, id limit ${BATCH_ROWS}`,
    [now()],
  );
  await requireOwnTable(query, service.id); // after the read, in case a dump is being loaded
  if (rows.length === 0) {
    await sleep(POLL_MS);
    continue;
  }
  const results = await send(hooks, rows).catch(waitForService);
  if (results === undefined) continue;
  // One row at a time, because a statement that scans would wait for the application's open transactions.
  await query("begin");
  for (const [i, { event_id, rejections }] of rows.entries()) {
    const { error } = results[i];
    if (error === undefined) {
      await query("delete from webhook_outbox where event_id = ?", [event_id]);
      continue;
    }
    console.error(`Rejected ${event_id}: ${error.message}`);
    await query(
      "update webhook_outbox set rejections = rejections + 1, retry_at = ?, error = ? where event_id = ?",
      [now() + Math.min(2 ** (rejections + 1), MAX_DELAY_S), error.message.slice(0, 1_000), event_id],
    );
  }
  await query("commit");
}
