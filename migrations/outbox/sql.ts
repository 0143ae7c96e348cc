/** The SQL that installs the outbox in an application's PostgreSQL, or upgrades that of any release. */
import outbox from "../../lib/postgres/outbox.sql" with { type: "text" };
import addStamps from "./add_stamps.sql" with { type: "text" };
import upgrade from "./upgrade.sql" with { type: "text" };

export const OUTBOX_SQL: string = outbox.replace("-- include migrations/outbox/upgrade.sql\n", () => upgrade)
  .replace("-- include migrations/outbox/add_stamps.sql\n", () => addStamps);
