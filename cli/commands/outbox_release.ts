/** `pylota-webhooks outbox release`: frees an outbox for another service, such as staging's after a dump was restored. */
import {
  type Choice,
  type Contents,
  type Inspection,
  inspectOutbox,
  releaseOutbox,
} from "../../actors/outbox/relay/claim/release.ts";
import { shownAddress } from "../../lib/postgres/address.ts";
import { type Command, CommandLineError, type Line, Refused } from "../command.ts";
import { confirm } from "../confirm.ts";
import { POSTGRES, postgresUrl, withPostgres } from "../postgres.ts";

export const outboxRelease: Command = {
  name: "outbox release",
  kind: "outbox",
  summary: "let another service take the events: the next whose relay finds the outbox",
  options: {
    ...POSTGRES,
    discard: { about: "in a copy of a database: first delete the events that came with it" },
    keep: { about: "in a copy of a database: let the next service send the events that came with it" },
  },
  examples: [
    "pylota-webhooks outbox release --postgres postgres://pylota:…@db.example.com/shop",
    "pylota-webhooks outbox release --discard --postgres postgres://pylota:…@staging.example.com/shop",
  ],
  async run(line) {
    const url = postgresUrl(line), name = shownAddress(url), discard = line.has("discard");
    if (discard && line.has("keep")) throw new CommandLineError("give --discard or --keep, not both");
    const result = await withPostgres(line, url, async (connection) => {
      const found = await inspectOutbox(connection, name);
      return await releaseOutbox(
        connection,
        name,
        await (discard ? confirmDiscard : confirmHandover)(line, found),
      );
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

const events = ({ waiting, relayed }: Contents): string =>
  `${waiting} waiting and ${relayed} already relayed events`;

/** Whole sentences about an outbox that is not known to be the original. */
export function describeCopy(found: Inspection): string {
  const mixed = " That count includes the events that were emitted here, which version 6 cannot tell apart.";
  return describeForeign(found) + (found.includesOwn ? mixed : "");
}

function describeForeign({ kind, copiedFrom, foreign }: Inspection): string {
  if (kind === "restarted") {
    return "No relay has reached this database since its server started, so it may be a snapshot of another. " +
      `It holds ${events(foreign)} from before that.`;
  }
  return copiedFrom === null
    ? `This database looks like a copy: it holds ${events(foreign)} of another database.`
    : `This database looks like a copy of ${copiedFrom}, unless it has moved since it was last relayed. ` +
      `It came with ${events(foreign)}.`;
}

/** `--yes` does not answer what becomes of a copy's events. */
async function confirmHandover(line: Line, found: Inspection): Promise<Choice> {
  if (line.has("keep")) return "keep";
  if (found.kind !== "original") {
    throw new Refused(
      "choice_needed",
      `Cannot release the outbox without --discard or --keep. ${describeCopy(found)}`,
      "Add --discard to delete those events, as in staging, or --keep to let the next service send them. " +
        "Nothing was changed.",
    );
  }
  if (found.waiting + found.relayed > 0) {
    await confirm(line, `The outbox holds ${events(found)}. The next service may send all of them.`);
  }
  return "leave";
}

/** A script may discard without `--yes` only in a copy, so a job with production's URL by mistake loses nothing. */
async function confirmDiscard(line: Line, found: Inspection): Promise<Choice> {
  const isOriginal = found.kind === "original", lost = isOriginal ? found : found.foreign;
  if (lost.waiting + lost.relayed === 0) return "discard";
  const holds = isOriginal ? `The outbox holds ${events(found)}.` : describeCopy(found);
  if (line.context.ask !== undefined) {
    const doubt = isOriginal ? "This database does not look like a copy. " : "";
    await confirm(line, `${doubt}${holds} They are deleted for good.`);
  } else if (found.kind !== "copy" && !line.has("yes")) {
    throw new Refused(
      "not_a_copy",
      `Cannot discard the events: nothing shows that this database is a copy. ${holds}`,
      "Check the URL. If these events should never be sent, add --yes. Nothing was changed.",
    );
  }
  return isOriginal ? "discard_all" : "discard";
}
