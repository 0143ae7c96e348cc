/** What an error of the database means to the rest of the system. */
import { ConnectionEnded, PgError } from "../../../postgres/connection.ts";
import { type ProxyFault, proxyFaultOf } from "../../../postgres/proxy_faults.ts";
import { StoreError } from "../../faults/store_fault.ts";

/** SQLSTATEs. The last two are data_corrupted and index_corrupted. */
const FULL = "53100", LOCKED = "55P03", CORRUPTED = ["XX001", "XX002"];
/** A proxy responded in the server's place. It may have lost the server after a commit (W1). */
const WITHOUT_SERVER: readonly (ProxyFault | null)[] = ["no_server", "no_connection_left", "not_ready"];

/** A statement that was refused wrote nothing. What became of one without an answer is not known. */
export function faultOf(error: unknown): unknown {
  if (error instanceof ConnectionEnded) return new StoreError("unanswered", { cause: error });
  if (!(error instanceof PgError)) return error;
  if (error.code === LOCKED) return new StoreError("held", { cause: error });
  if (error.code === FULL) return new StoreError("full", { cause: error });
  if (WITHOUT_SERVER.includes(proxyFaultOf(error))) return new StoreError("unanswered", { cause: error });
  return new StoreError(CORRUPTED.includes(error.code) ? "broken" : "refused", { cause: error });
}
