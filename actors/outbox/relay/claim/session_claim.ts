/** Keeps a relay's session from taking the events of another service, and records the origin of those that it takes. */
import type { Connection } from "../../../../lib/postgres/connection.ts";
import { CopiedOutbox, OtherService } from "../../../../lib/postgres/faults.ts";
import { asciiJson, type TurnRow } from "../statements.ts";
import { type Claim, parseClaim, readDatabaseIdentity } from "./claim.ts";
import { type Origin, type Relayer, whyCopy } from "./origin.ts";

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
const RECORDED_FIELDS = ["store", "environment", "table", "database", "started_at", "ids"] as const;

export class SessionClaim {
  /** Whether a turn should count the rows of `pylota.ids`. */
  countsIds = false;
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
    const inputs = JSON.stringify([turn.file, turn.claim, turn.ids, this.#relayer]);
    if (inputs === this.#checked) return true;
    const claim = parseClaim(turn.claim!);
    if (claim === null) {
      await this.connection.rows(INSERT, [this.service]);
      this.#checked = "";
      return false;
    }
    const now = await this.#judge(claim);
    this.countsIds = now !== null && now.ids !== null;
    if (now !== null) await this.#record(claim, now);
    this.#checked = inputs;
    return false;
  }

  /** @returns the present origin. Null: the relay does not know its service's store. */
  async #judge({ service, origin }: Claim): Promise<Origin | null> {
    const relayer = this.#relayer;
    const now = relayer === null
      ? null
      : { ...relayer, ...await readDatabaseIdentity(this.connection, this.source!.address) };
    const reason = origin && now && whyCopy(origin, now, now);
    if (reason) throw new CopiedOutbox(reason);
    if (service !== this.service) throw new OtherService(service);
    return now;
  }

  async #record({ origin }: Claim, now: Origin): Promise<void> {
    const isDue = !origin ||
      JSON.stringify(now) !== this.#recorded && RECORDED_FIELDS.some((field) => origin[field] !== now[field]);
    const { ids, ...rest } = now;
    if (isDue) {
      await this.connection.rows(RECORD, [this.service, asciiJson(rest), ids === null ? null : `${ids}`]);
    }
    this.#recorded = JSON.stringify(now);
  }
}
