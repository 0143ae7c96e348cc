import { Connection } from "../../../lib/postgres/connection.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";

/** What opening a connection and running the statement throws. @throws when both succeed */
export async function failureOf(url: string, sql = "select 1"): Promise<Error & { code?: string }> {
  let connection: Connection | undefined;
  try {
    connection = await Connection.open(url, postgresPorts);
    await connection.rows(sql);
  } catch (error) {
    return error as Error;
  } finally {
    connection?.close();
  }
  throw new Error(`${url} ran "${sql}" without an error`);
}
