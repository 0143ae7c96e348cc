import { readFileSync } from "node:fs";
import { rawSql } from "@prisma/orm-postgres/migration";

/** A migration's operation. It has no postcheck, so that it also runs where it upgrades an older outbox. */
export const installOutbox = () =>
  rawSql({
    id: "pylota.outbox",
    label: "Install the outbox",
    operationClass: "additive",
    target: { id: "postgres" },
    precheck: [],
    execute: [{
      description: "outbox.sql",
      sql: readFileSync(new URL("outbox.sql", import.meta.url), "utf8"),
    }],
    postcheck: [],
  });
