/** Runs SQL through the application's own driver or ORM. It imports none, and recognises each by its methods. */

/** True only in the transaction that has called `connect`, because the setting ends with that transaction. */
export const IN_TRANSACTION = "current_setting('pylota.in_transaction', true) = 'on'";
const CLIENTS =
  "Pass pg, postgres.js, Drizzle, Knex or Prisma, or a function (sql, params) that returns the rows";

/** The database's own message, which an ORM may wrap in the text of the whole statement. */
export const causeOf = (error) => error?.cause?.message ? causeOf(error.cause) : error?.message;

/** @type {(db: any, action: string) => (sql: string, params: string[]) => any} `action` follows "Cannot". */
export function runnerOf(db, action) {
  const has = (name) => typeof db?.[name] === "function";
  if (has("raw") && has("queryBuilder")) { // Knex, whose placeholder is `?`
    return (sql, params) => {
      const escaped = sql.replaceAll("?", "\\?");
      return params.length === 0 ? db.raw(escaped) : db.raw(escaped.replace(/\$\d+/g, "?"), params);
    };
  }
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
  if (typeof db === "function") return db;
  const problem = has("then") ? "a promise, which you must await" : "not a known database client";
  throw new TypeError(`Cannot ${action}: db is ${problem}. ${CLIENTS}.`);
}

/** @returns {Promise<(sql: string, params?: string[]) => Promise<string[]>>} for SQL with one text column, `value` */
export async function connect(db, action) {
  const run = runnerOf(db, action);
  const query = async (sql, params = []) => {
    const result = await run(sql, params), rows = result?.rows ?? result;
    if (Array.isArray(rows)) return rows.map((row) => Object.values(row)[0]); // a driver may rename columns
    throw new TypeError(`Cannot ${action}: db did not return an array of rows. ${CLIENTS}.`);
  };
  await query("select set_config('pylota.in_transaction', 'on', true) as value").catch((cause) => {
    // This is how SQLite and MySQL report a function of PostgreSQL.
    if (!/no such function|FUNCTION \S+ does not exist|denied .* routine/.test(causeOf(cause))) throw cause;
    throw new TypeError(`Cannot ${action}: the database is not PostgreSQL, which the outbox needs.`);
  });
  return query;
}
