/** An outbox that has moved leaves no incident at its old address. A clone that stops is still an incident. */
import assert from "node:assert/strict";
import { whyStopped } from "../../../../actors/outbox/relay/outboxes.ts";
import { readState } from "../../../../actors/outbox/relay/state.ts";
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import sql from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { outbox, postgres } from "./outbox_world.ts";

/** Each phase lists the addresses that report for five minutes, with `!` for a fault. `b` and `c` are copies of `a`. */
const CASES: [what: string, phases: string[], stopped: string[]][] = [
  ["a move", ["old/a", "new/b"], []],
  ["a move after an outage", ["old/a", "old/a!", "new/b"], []],
  ["a move and its rollback", ["old/a", "new/b", "old/a"], []],
  ["a relay that still tries the old address", ["old/a", "old/a! new/b"], ["old/a"]],
  ["a new address that does not work", ["old/a", "new/b!"], ["new/b", "old/a"]],
  ["an original that stops beside its clone", ["old/a", "old/a new/b", "new/b"], ["old/a"]],
  ["a clone that stops before another is created", ["old/a old/b", "old/a old/c"], ["old/b"]],
  ["an unrelated outbox", ["old/a", "new/postgres"], ["old/a"]],
  ["a second address of an outbox without an id", ["old/hidden new/hidden", "new/hidden"], []],
];

Deno.test(
  "outbox in PostgreSQL: only an address that the outbox has left is forgotten",
  postgres,
  outbox(async (w) => {
    const admin = await w.open(),
      { outboxes } = w.api.services,
      states = new Map([["postgres", await readState(admin)]]);
    for (
      const [name, install] of Object.entries({
        a: sql,
        b: null,
        c: null,
        hidden: `${sql} delete from pylota.ids`,
      })
    ) {
      await admin.run(`create database ${name} ${install === null ? "template a" : ""}`);
      const session = await w.open(w.server.url(name));
      if (install !== null) await session.run(install);
      states.set(name, await readState(session));
      session.close();
    }
    for (const [what, phases, stopped] of CASES) {
      for (const phase of phases) {
        for (const end = w.api.now + 5 * MINUTE_MS; w.api.now < end;) {
          for (const report of phase.split(" ")) {
            const name = report.replace("!", ""), fault = name === report ? null : "connection_refused";
            w.api.now += 30 * SECOND_MS;
            await outboxes.tell({ ...states.get(name.split("/")[1]!)!, name, fault });
          }
        }
      }
      const rows = await outboxes.list();
      assert.deepEqual(
        rows.filter((row) => whyStopped(row, w.api.now)).map(({ name }) => name),
        stopped,
        what,
      );
      for (const { name } of rows) await outboxes.forget(name);
    }
  }),
);
