/** Tries a URL's servers in turn, each within its own deadline, until one gives the kind of session that it asks for. */
import type { Random, Timers } from "../../runtime/ports.ts";
import { inTime } from "../../runtime/waits.ts";
import { type Address, AddressError, type Server, type SessionKind, shownServer } from "../address.ts";
import { ConnectionEnded, PgError, silence } from "../errors.ts";
import { proxyFaultOf } from "../proxy_faults.ts";
import { closeQuietly, type Socket } from "../sockets.ts";
import { negotiate, type NegotiationDeps } from "./negotiate.ts";

interface Session {
  rows(sql: string): Promise<Record<string, string | null>[]>;
  close(): void;
}

type Deps<S> = NegotiationDeps<S> & { timers: Timers };

const SESSION_STATE = `select pg_catalog.pg_is_in_recovery() as standby,
  pg_catalog.current_setting('transaction_read_only') as read_only`;
/** SQLSTATEs. */
const READ_ONLY = "25006", WRONG_STATE = "55000", CANNOT_CONNECT_NOW = "57P03";

/** The server works, but is not of the kind that `target_session_attrs` asks for. */
class WrongSessionKind extends PgError {}
/** It takes writes, and the URL asks for one that does not. */
export class NotStandby extends WrongSessionKind {}

/** @throws the error of the server that says most. With several servers its message names what each said. */
export async function connectToAny<S extends Session>(address: Address, deps: Deps<S>): Promise<S> {
  const servers = address.shuffle ? shuffled(address.servers, deps.random) : address.servers;
  const kinds: SessionKind[] = address.sessionKind === "prefer-standby"
    ? ["standby", "any"]
    : [address.sessionKind];
  const failures = new Map<Server, Error>();
  for (const kind of kinds) {
    for (const server of servers) {
      try {
        return await connectInTime(address, server, kind, deps);
      } catch (error) {
        failures.set(server, error as Error);
        if (isFinal(error)) throw summarized(error as Error, failures, servers.length);
      }
    }
  }
  const errors = [...failures.values()];
  const cause = errors.find((error) => !(error instanceof WrongSessionKind)) ?? errors[0]!;
  throw summarized(cause, failures, servers.length);
}

/** As in libpq, a server that refuses the login or the certificate check ends the search: the URL is wrong. */
function isFinal(error: unknown): boolean {
  if (error instanceof WrongSessionKind) return false;
  if (!(error instanceof PgError)) return error instanceof AddressError;
  return proxyFaultOf(error) !== null
    ? /authentication failed/.test(error.message)
    : error.code !== CANNOT_CONNECT_NOW;
}

function summarized(error: Error, failures: Map<Server, Error>, serverCount: number): Error {
  if (serverCount === 1) return error;
  error.message = [...failures].map(([server, { message }]) => `${shownServer(server)}: ${message}`).join(
    "; ",
  );
  return error;
}

async function connectInTime<S extends Session>(
  address: Address,
  server: Server,
  kind: SessionKind,
  deps: Deps<S>,
): Promise<S> {
  let socket: Socket | null = null, isLate = false;
  const opened = (next: Socket): void => {
    socket = next;
    if (isLate) closeQuietly(next);
  };
  const opening = negotiate(address, server, deps, opened).then(async (session) => {
    try {
      if (kind !== "any") await checkKind(session, kind);
      return session;
    } catch (error) {
      session.close();
      throw error;
    }
  });
  const session = await inTime(opening, address.connectMs, null, deps.timers);
  if (session !== null) return session;
  isLate = true;
  opening.then((late) => late.close(), () => {});
  closeQuietly(socket);
  throw new ConnectionEnded(false, silence(address.connectMs));
}

async function checkKind(session: Session, kind: SessionKind): Promise<void> {
  const [state] = await session.rows(SESSION_STATE);
  const isStandby = state?.standby === "t", isReadOnly = isStandby || state?.read_only === "on";
  if (kind === "read-write" ? isReadOnly : kind === "primary" && isStandby) {
    throw new WrongSessionKind({
      C: READ_ONLY,
      M: isStandby ? "it is a standby" : "its sessions are read-only",
    });
  }
  if (kind === "read-only" ? !isReadOnly : kind === "standby" && !isStandby) {
    throw new NotStandby({
      C: WRONG_STATE,
      M: `it does not fit the URL's target_session_attrs=${kind}`,
    });
  }
}

function shuffled<T>(items: readonly T[], random: Pick<Random, "bytes">): T[] {
  return items.map((item) => ({ item, rank: new Uint32Array(random.bytes(4).buffer)[0]! })).sort((a, b) =>
    a.rank - b.rank
  ).map((
    { item },
  ) => item);
}
