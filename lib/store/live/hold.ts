/** The hold of a store that may not be the live one (H1): how it begins and ends, and what people are told. Pure. */
import { ApiError } from "../../errors.ts";
import { schemaOfRows, type SchemaRow, type StoredHold, type StoreSchema } from "../rows/store.ts";
import { FORMAT_11 } from "../versions/formats.ts";
import { raisedTo } from "../versions/schema.ts";
import { raisedFloor } from "./sequence_floor.ts";

/** The hold for another environment is not stored, so a process with a wrong name cannot stop the others. */
export type Hold = StoredHold | { reason: "other_environment"; recorded: string; environment: string };

/** A store that is held already keeps the time of its data. It may be frozen. */
export function withHold(row: SchemaRow, hold: StoredHold): SchemaRow {
  const schema = schemaOfRows(row), held = { ...schema, hold: schema.hold ?? hold };
  return row.transfer === undefined ? held : { ...row, transfer: { ...row.transfer, schema: held } };
}

/** For a migrated store on which no instance delivers. @param now Unix ms */
export function promoted({ hold: _, ...schema }: StoreSchema, now: number): StoreSchema {
  return { ...raisedTo(schema, FORMAT_11, now), sequence_floor: raisedFloor(schema, now) };
}

const CAUSES: Readonly<Record<StoredHold["reason"], string>> = {
  backup: "it comes from a backup",
  other_database: "it was copied from another database",
  recovered: "its database was recovered to an earlier time",
  moved: "it was copied to another store, which took its place",
  replaced: "a restored copy of it was promoted, and took its place",
};

/** Continues "The store is held, because …". */
export const causeOfHold = (hold: Hold): string =>
  hold.reason === "other_environment"
    ? `it belongs to the environment "${hold.recorded}", and PM_ENV_NAME or PM_ENV says "${hold.environment}"`
    : CAUSES[hold.reason];

export const HOLD_EFFECT = "It accepts events, but sends and deletes nothing.";

/** How a hold ends. */
export function fixOfHold({ reason }: Pick<Hold, "reason">): string {
  if (reason === "moved" || reason === "replaced") {
    return "Set PM_STORE to that store. To go back to this one instead, run: pylota-webhooks store promote";
  }
  if (reason === "other_environment") {
    return "If the name is wrong, correct it. To rename the live store, run: pylota-webhooks store promote. " +
      "For a staging copy, add --staging.";
  }
  return "To make it the live store, run: pylota-webhooks store promote, with --from OLD_STORE or --audit FILE. " +
    "For a staging copy, add --staging.";
}

export const describeHold = (hold: Hold): string =>
  `The store is held, because ${causeOfHold(hold)}. ${HOLD_EFFECT}`;

/** The response to a request that neither brings events nor reads the status. */
export const storeHeld = (hold: Hold): ApiError =>
  new ApiError(
    "store_held",
    `Cannot do this now: the store is held, because ${causeOfHold(hold)}.`,
    fixOfHold(hold),
    { reason: hold.reason },
  );
