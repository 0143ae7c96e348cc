/** The store's PostgreSQL: a primary, an asynchronous standby, and links that follow a promotion. */
import { PgServer } from "../../../support/postgres.ts";
import { psql } from "../../../support/psql.ts";
import { eventually, pause } from "../../../support/within.ts";
import type { Interval } from "../ledger.ts";
import { Link } from "./link.ts";

/** Without a slot, the primary must keep the WAL that a new standby still needs. */
const SETTINGS = { wal_keep_size: "256MB" };

export class ReplicatedStore implements AsyncDisposable {
  readonly #resources = new AsyncDisposableStack();
  readonly #links: Link[] = [];
  #standby: { server: PgServer; replication: Link } | null = null;
  #earlierLogs = "";

  private constructor(public primary: PgServer) {
    this.#resources.use(primary);
  }

  static async start(): Promise<ReplicatedStore> {
    return new ReplicatedStore(await PgServer.start({ settings: SETTINGS }));
  }

  /** What each primary has logged. */
  get log(): string {
    return this.#earlierLogs + (this.primary.running ? this.primary.log : "");
  }

  /** A new link that always leads to the current primary. */
  async link(): Promise<Link> {
    const link = this.#resources.use(await Link.to(this.primary.port));
    this.#links.push(link);
    return link;
  }

  /** Builds a standby from the primary, unless there is one. */
  async ensureStandby(): Promise<void> {
    if (this.#standby !== null) return;
    const replication = this.#resources.use(await Link.to(this.primary.port));
    const settings = { ...SETTINGS, primary_conninfo: replication.through(this.primary.url()) };
    this.#standby = { server: this.#resources.use(await this.primary.standby({ settings })), replication };
  }

  async crash(): Promise<void> {
    await this.primary.stop("immediate");
    this.#earlierLogs += this.primary.log;
  }

  /**
   * Cuts replication, crashes the primary `tailMs` later, and promotes the standby.
   * @returns the lost tail. Every commit before or after it is on the new primary.
   */
  async failOver(tailMs: number): Promise<Interval> {
    const { server, replication } = this.#standby!, old = this.primary;
    await this.#replicated(server); // the standby may be far behind, which would widen the interval
    const from = Date.now();
    await this.#replicated(server);
    replication.partition();
    await pause(tailMs);
    await this.crash();
    const to = Date.now();
    await server.promote();
    this.primary = server;
    this.#standby = null;
    for (const link of this.#links) link.target = server.port;
    await old[Symbol.asyncDispose]();
    return { from, to };
  }

  /** Waits until the standby has what the primary has committed by now. */
  async #replicated(standby: PgServer): Promise<void> {
    const position = await psql(this.primary.url(), "select pg_current_wal_flush_lsn()");
    const question = `select pg_last_wal_receive_lsn() >= '${position}'`;
    await eventually("the standby catches up", async () => await psql(standby.url(), question) === "t");
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }
}
