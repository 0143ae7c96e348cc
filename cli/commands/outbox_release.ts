/** `pylota-webhooks outbox release`: frees an outbox for another service, such as staging's after a dump was restored. */
import { type Contents, inspectOutbox, releaseOutbox } from "../../actors/outbox/relay/claim/release.ts";
import { shownAddress } from "../../lib/postgres/address.ts";
import { type Command, type Line, Refused } from "../command.ts";
import { confirm } from "../confirm.ts";
import { POSTGRES, postgresUrl, withPostgres } from "../postgres.ts";

export const outboxRelease: Command = {
  name: "outbox release",
  kind: "outbox",
  summary: "let another service take the events: the next whose relay finds the outbox",
  options: {
    ...POSTGRES,
    discard: { about: "first delete the events that are there, as in a copy of production's database" },
  },
  examples: [
    "pylota-webhooks outbox release --postgres postgres://pylota:…@db.example.com/shop",
    "pylota-webhooks outbox release --discard --postgres postgres://pylota:…@staging.example.com/shop",
  ],
  async run(line) {
    const url = postgresUrl(line), name = shownAddress(url), discard = line.has("discard");
    const result = await withPostgres(line, url, async (connection) => {
      const found = await inspectOutbox(connection, name);
      if (found.waiting + found.relayed > 0) await confirmRelease(line, found, found.isCopy);
      return await releaseOutbox(connection, { discard, isRecreated: found.isRecreated });
    });
    const counts = `\nEvents discarded: ${result.discarded}\nEvents waiting: ${result.waiting}`;
    line.answer(
      { name, ...result },
      `The outbox in ${name} belongs to no service. The next whose relay finds it takes its events.${
        discard ? counts : ""
      }`,
    );
  },
};

/** A script may discard without `--yes` only in a copy, so a job with production's URL by mistake loses nothing. */
async function confirmRelease(line: Line, { waiting, relayed }: Contents, isCopy: boolean): Promise<void> {
  const holds = `The outbox holds ${waiting} waiting and ${relayed} already relayed events.`;
  if (!line.has("discard")) {
    const advice = isCopy ? " This database looks like a copy: add --discard to send none of them." : "";
    return await confirm(line, `${holds} The next service may send all of them.${advice}`);
  }
  if (line.has("yes")) return;
  if (line.context.ask !== undefined) {
    const where = isCopy ? "that came with the copy" : "of this database, which does not look like a copy,";
    return await confirm(line, `${holds} The events ${where} are deleted for good.`);
  }
  if (isCopy) return;
  throw new Refused(
    "not_a_copy",
    `Cannot discard the events: nothing shows that this database is a copy. ${holds}`,
    "Check the URL. If these events should never be sent, add --yes. Nothing was changed.",
  );
}
