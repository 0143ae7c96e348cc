/** Runs SQL through the application's own driver or ORM. It imports none of them, and recognises each by its methods. */

/** @typedef {(sql: string, params?: string[]) => Promise<string[]>} Query Its statement has one text column, `value`. */

/** How SQLite and MySQL report a function of PostgreSQL. */
const UNKNOWN_FUNCTION = /no such function|FUNCTION \S+ does not exist|denied .* for routine/;
/** True only in the transaction that has run `probe`, because the setting ends with that transaction. */
export const IN_TRANSACTION = "current_setting('pylota.in_transaction', true) = 'on'";

/**
 * @param {any} db
 * @param {string} action for an error: "Cannot <action>"
 * @returns {Query}
 * @throws TypeError
 */
export function queryOf(db, action) {
  const run = runnerOf(db);
  const refusal = (problem) =>
    new TypeError(
      `Cannot ${action}: ${problem}. Pass a client or transaction of pg, postgres.js, Drizzle or Prisma for ` +
        "PostgreSQL, or a function (sql, params) that returns the rows.",
    );
  if (typeof db?.then === "function") throw refusal("db is a promise, which you must await first");
  if (run === undefined) throw refusal("db is not a known database client");
  return async (sql, params = []) => {
    const result = await run(sql, params), rows = result?.rows ?? result;
    if (!Array.isArray(rows)) throw refusal("db did not return an array of rows");
    return rows.map((row) => Object.values(row)[0]); // a driver may rename columns
  };
}

/** @param {any} db */
function runnerOf(db) {
  const has = (name) => typeof db?.[name] === "function";
  if (has("$queryRawUnsafe")) return (sql, params) => db.$queryRawUnsafe(sql, ...params); // Prisma 7
  if (has("query") && typeof db.raw?.sql === "function") { // Prisma 8
    return (sql, params) => {
      const parts = params.length === 0 ? [sql] : sql.split(/\$\d+/);
      const builder = db.raw.sql(Object.assign(parts, { raw: parts }), ...params);
      return db.query(builder.returnsRow({ value: "pg/text@1" }).build());
    };
  }
  if (has("execute") && has("select")) { // Drizzle
    return (sql, params) => db.execute({ getSQL: () => ({ toQuery: () => ({ sql, params }) }) });
  }
  if (has("unsafe")) return (sql, params) => db.unsafe(sql, params); // postgres.js
  if (has("query")) return (sql, params) => db.query(sql, params); // pg
  return typeof db === "function" ? db : undefined;
}

/** The database's own message, which an ORM may wrap in the text of the whole statement. */
export const causeOf = (error) =>
  error?.cause?.message ? causeOf(error.cause) : error?.message || error?.code;

/**
 * Checks that the database is PostgreSQL, and marks the current transaction for `IN_TRANSACTION`.
 * @param {Query} query
 * @param {string} action
 */
export async function probe(query, action) {
  await query("select set_config('pylota.in_transaction', 'on', true) as value").catch((cause) => {
    if (!UNKNOWN_FUNCTION.test(causeOf(cause))) throw cause;
    const fix = "The outbox needs PostgreSQL, also in tests.";
    throw new TypeError(`Cannot ${action}: the database is not PostgreSQL. ${fix}`, { cause });
  });
}
