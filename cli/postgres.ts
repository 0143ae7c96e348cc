/** An application's database, for the commands that look after its outbox. */
import { AddressError, addressOf, shownAddress, splitUrls } from "../lib/postgres/address.ts";
import { Connection } from "../lib/postgres/connection.ts";
import { PG_FAULTS, pgFaultOf } from "../lib/postgres/faults.ts";
import { cleanValue } from "../lib/settings/clean_text.ts";
import { CommandLineError, type Line, Refused } from "./command.ts";
import { refuseSettingConflict } from "./target_conflict.ts";
import { noteIgnoredParameters } from "./open_store.ts";
import { withoutFinalComma } from "../lib/settings/comma_list.ts";

export const POSTGRES = {
  postgres: { value: "URL", about: "postgres://user:password@host:5432/database (default: PM_OUTBOX)" },
};

/** @throws CommandLineError unless there is one, and it is a URL. Refused if there are two. */
export function postgresUrl(line: Line): string {
  if (!("postgres" in line.values)) refuseSettingConflict(line, "PM_OUTBOX", "database");
  const given = line.text("postgres"), text = cleanValue(given ?? line.env.PM_OUTBOX ?? "");
  const url = given === undefined ? withoutFinalComma(text) : text;
  const name = given === undefined ? "PM_OUTBOX" : "--postgres";
  if (url === "") throw new CommandLineError("--postgres is needed: the URL of the application's database");
  if (given === undefined && splitUrls(url).length > 1) {
    throw new CommandLineError("PM_OUTBOX names several databases: choose one with --postgres");
  }
  try {
    addressOf(url);
  } catch (error) {
    throw new CommandLineError(`${name} ${(error as Error).message}`); // it holds no password
  }
  noteIgnoredParameters(line, url);
  return url;
}

/**
 * Connects, and closes the connection after `work`. It first names the database, unless `work` only reads.
 * @throws Refused what is in the way, and what to do
 */
export async function withPostgres<T>(
  line: Line,
  url: string,
  work: (connection: Connection) => Promise<T>,
  { onlyReads = false } = {},
): Promise<T> {
  if (!onlyReads) line.remark(`Database: ${shownAddress(url)}`);
  let connection: Connection | null = null;
  try {
    connection = await Connection.open(url, line.host);
    return await work(connection);
  } catch (error) {
    throw error instanceof Refused ? error : refusalOf(url, error);
  } finally {
    connection?.close();
  }
}

/** What the database, or the way to it, has against a command. */
export function refusalOf(url: string, error: unknown): Refused {
  const fault = pgFaultOf(error), { what, fix } = PG_FAULTS[fault];
  const said = (error as Error).message.replace(/\.$/, "");
  return new Refused(
    fault,
    `The database ${shownAddress(url)} ${what}: ${said}.`,
    error instanceof AddressError ? "" : fix,
  );
}
