/** Keeps a relay's session from taking the events of another service or database, and records the origin of its own. */
import type { Connection } from "../../../../lib/postgres/connection.ts";
import { CopiedOutbox, OtherService } from "../../../../lib/postgres/faults.ts";
import { asciiJson, COUNT_IDS, type StampSource, type TurnRow } from "../statements.ts";
import { type Claim, parseClaim, readDatabaseIdentity, readStamps } from "./claim.ts";
import {
  type DatabaseIdentity,
  FOREIGN_ROWS,
  nextOrigin,
  type Origin,
  type Relayer,
  whyCopy,
} from "./origin.ts";

export interface OriginSource {
  /** Of the database, as the relay reaches it. */
  address: string;
  /** Null: the relay does not know its service's store. @throws ServiceFailure */
  relayer(): Promise<Relayer | null>;
}

/**
 * A restore loads the events before the claim, and creates the claim's key after both. This statement fails without that
 * key, so a relay that runs during a restore cannot take the outbox for a new one.
 */
const INSERT = "insert into pylota.service (id) values ($1) on conflict (is_only) do nothing";

/** A relay has no grant to update the row. Nothing changes if the claim was released meanwhile. */
const RECORD = `with old as (delete from pylota.service where id = $1 returning id)
  insert into pylota.service (id, origin, ids) select id, $2, $3 from old`;

/** The address is not among them, because relays may reach one server at different addresses. */
const RECORDED_FIELDS = [
  "store",
  "environment",
  "table",
  "database",
  "started_at",
  "stamp",
  "foreign",
  "ids",
] as const;

export class SessionClaim {
  /** As of the last successful check. Null: the relay does not know its service's store. */
  #origin: Origin | null = null;
  #relayer: Relayer | null = null;
  /** Everything that the last successful check depended on. */
  #checked = "";
  /** The origin that this session has last recorded or found. Relays that disagree then write once each. */
  #recorded = "";

  constructor(readonly connection: Connection, readonly service: string, readonly source?: OriginSource) {}

  /** Runs before a turn, because the service's store may need the pooled session that a turn holds. */
  async identifyRelayer(): Promise<void> {
    this.#relayer = await this.source?.relayer() ?? null;
  }

  /** As of the last successful check. */
  get stampSource(): StampSource {
    const { stamp, ids = null } = this.#origin ?? {};
    return stamp !== undefined ? "column" : ids !== null ? "ids" : "none";
  }

  /** Whether all these stamps are known as the outbox's own. If not, the next `check` looks at every row. */
  owns(stamps: readonly (string | null | undefined)[]): boolean {
    const origin = this.#origin, current = origin?.stamp ?? `${origin?.ids}`;
    if (stamps.every((stamp) => !stamp || stamp === current || origin?.adopted?.includes(stamp))) return true;
    this.#checked = "";
    return false;
  }

  /** Outside a turn: finds foreign rows that no turn would read, and leaves them to the next `check`. */
  async scan(): Promise<void> {
    const { connection, stampSource } = this;
    if (stampSource === "column") this.owns(await readStamps(connection, this.#origin!));
    if (stampSource === "ids") {
      this.owns((await connection.rows(`select ${COUNT_IDS}`)).map(({ count }) => count));
    }
  }

  /** For a relay that has not got the turn. @throws CopiedOutbox, OtherService */
  async refuseOtherService(turn: TurnRow): Promise<void> {
    const claim = parseClaim(turn.claim!);
    if (claim !== null && claim.service !== this.service) await this.#judge(claim);
  }

  /**
   * In a turn: claims an outbox that has no service, and updates its origin.
   * @returns whether nothing has changed since the last check. If it has, commit and take the turn again.
   * @throws CopiedOutbox, OtherService
   */
  async check(turn: TurnRow): Promise<boolean> {
    const inputs = JSON.stringify([turn.file, turn.claim, this.#relayer]);
    if (inputs === this.#checked) return true;
    const claim = parseClaim(turn.claim!);
    if (claim === null) {
      await this.connection.rows(INSERT, [this.service]);
      this.#checked = "";
      return false;
    }
    const here = await this.#judge(claim), { origin } = claim;
    if (here !== null) {
      const now = nextOrigin(origin, here, this.#relayer!, await readStamps(this.connection, here));
      // Foreign stamps are recorded first, so that a restart of the server does not make them look like its earlier ones.
      if (await this.#record(origin, now)) return false;
      if (now.foreign?.length) throw new CopiedOutbox(FOREIGN_ROWS);
      this.#origin = now;
    }
    this.#checked = inputs;
    return false;
  }

  /** @returns which database this is. Null: the relay does not know its service's store. */
  async #judge({ service, origin }: Claim): Promise<DatabaseIdentity | null> {
    const relayer = this.#relayer;
    const here = relayer && await readDatabaseIdentity(this.connection, this.source!.address);
    const reason = origin && here && whyCopy(origin, here, relayer!);
    if (reason) throw new CopiedOutbox(reason);
    if (service !== this.service) throw new OtherService(service);
    return here;
  }

  /** @returns whether it has changed the claim */
  async #record(origin: Origin | null, now: Origin): Promise<boolean> {
    const summary = (of: Origin): string => JSON.stringify(RECORDED_FIELDS.map((field) => of[field]));
    const isDue = origin === null || summary(now) !== this.#recorded && summary(now) !== summary(origin);
    const { ids, ...rest } = now;
    if (isDue) await this.connection.rows(RECORD, [this.service, asciiJson(rest), ids?.toString() ?? null]);
    this.#recorded = summary(now);
    return isDue;
  }
}
