/**
 * `pylota-webhooks store copy` moves a service to another store. Each side is a store that the command opens, or a running
 * service that it calls. `store freeze` makes a service stand still as a copy does, and `store thaw` undoes both.
 * `store compact` shrinks a file.
 */
import { SECOND_MS } from "../../lib/limits.ts";
import { realClock } from "../../lib/runtime/ports.ts";
import { driverIn } from "../../lib/store/open_store.ts";
import { fixOfHold } from "../../lib/store/live/hold.ts";
import { byteSize } from "../../lib/text/text.ts";
import { compactStore } from "../backup/compact_store.ts";
import { type Command, CommandLineError, type Line, Refused } from "../command.ts";
import { confirm } from "../confirm.ts";
import { promoteCommand } from "../promote/command.ts";
import { storeArgument, storeOption } from "../store_argument.ts";
import { copyOpened, freezeAndDrain, withEnd, withSource, withTarget } from "../transfer/ends.ts";
import { mustBeStore, mustExist } from "../transfer/places.ts";
import { runTransfer, type TransferOptions, type Transferred } from "../transfer/run_transfer.ts";
import { serviceUrlIn } from "../transfer/service_client.ts";
import { Salvage } from "../transfer/salvage.ts";
import { announceStore } from "../store_target.ts";
import { warnIneffective } from "../option_warnings.ts";
import { noteIgnoredParameters } from "../open_store.ts";

const SAID_EVERY_MS = 5 * SECOND_MS;

const copyCommand: Command = {
  name: "store copy",
  kind: "offline",
  summary: "copy a store into a new one of any kind, also from or to a running service, and compare both",
  options: {
    from: {
      value: "STORE",
      about: "a stopped service's store (default PM_STORE), or a running service: api+https://HOST",
    },
    to: {
      value: "STORE",
      about: "a new file, a database without a store, or an empty service: api+https://HOST",
    },
    backup: { about: "make a backup: the source stays the live store, and the copy starts held" },
    replace: { about: "delete the rows of a frozen target" },
    salvage: { about: "copy what is readable of a damaged store, and list the other rows" },
  },
  examples: [
    "pylota-webhooks store copy --from ./data/pm.db --to postgres://pylota@db.example.com/pylota",
    "pylota-webhooks store copy --from postgres://pylota@db.example.com/pylota --to ./data/back.db",
    "PM_TRANSFER_KEY=… pylota-webhooks store copy --from api+https://old.example.com --to api+https://new.example.com",
  ],
  async run(line) {
    const from = sideOf(line, "from"), to = sideOf(line, "to", line.need("to"));
    const overApi = from instanceof URL || to instanceof URL;
    if (line.has("replace") && !overApi) {
      throw new CommandLineError("--replace needs a running service as --from or --to");
    }
    noteIgnoredParameters(line, ...[from, to].filter((side) => typeof side === "string"));
    if (typeof from === "string") await mustExist(line.host.storage, from);
    if (overApi && String(from) === String(to)) {
      throw new CommandLineError("--from and --to must not be the same service");
    }
    const salvage = line.has("salvage") ? salvageOf(line, from, to) : null;
    if (from instanceof URL) await announceStore(line, from); // a running source is frozen
    await announceStore(line, to);
    if (line.has("replace")) await confirm(line, `--replace deletes every row of ${shown(line, to)}.`);
    const startedAt = realClock(), notice = (text: string): void => line.notice(text);
    const options = {
      replace: line.has("replace"),
      isBackup: line.has("backup"),
      progress: makeProgress(),
      notice,
    };
    const { secrets = false, ...copied }: Transferred & { secrets?: boolean } = overApi
      ? await withSource(
        line,
        from,
        salvage,
        (source) => withTarget(line, to, (end) => runTransfer(source, end, options)),
      )
      : await copyOpened(line.host, from, to, options, salvage);
    const seconds = Math.round((realClock() - startedAt) / 100) / 10;
    line.answer(
      {
        from: shown(line, from),
        to: shown(line, to),
        ...copied,
        seconds,
        secrets,
        ...salvage &&
          {
            salvage: {
              lost: [...salvage.lost],
              rebuilt: [...salvage.rebuilt],
              complete: salvage.isListComplete,
            },
          },
      },
      `${shown(line, to)}: ${copied.rows} rows, ${copied.bytes} bytes, in ${seconds} s. ` +
        `Each row was read back and compared.\n` + (salvage ? `${salvage.report()}\n` : "") +
        nextSteps(from, to, { secrets, held: copied.held }),
    );
  },
};

function salvageOf({ host }: Line, from: URL | string, to: URL | string): Salvage {
  if (from instanceof URL) {
    throw new CommandLineError("--salvage needs the store of a stopped service as --from");
  }
  return new Salvage(typeof to === "string" && driverIn(host.storage, to).can.file ? to : from);
}

const STORE = { value: "STORE", about: "the service, as api+https://HOST, or its store (default PM_STORE)" };

const freezeCommand: Command = {
  name: "store freeze",
  kind: "offline",
  summary: "stop a service's API and deliveries until it is thawed, or replaced by a copy",
  options: { store: STORE },
  examples: ["PM_TRANSFER_KEY=… pylota-webhooks store freeze --store api+https://new.example.com"],
  async run(line) {
    const side = sideOf(line, "store"), store = shown(line, side);
    if (typeof side === "string") await mustExist(line.host.storage, side, "freeze");
    await announceStore(line, side);
    await withEnd(line, side, freezeAndDrain);
    line.answer(
      { store, state: "frozen" },
      `${store} is frozen. To undo it, run: pylota-webhooks store thaw`,
    );
  },
};

const thawCommand: Command = {
  name: "store thaw",
  kind: "offline",
  summary: "let a frozen service run again",
  options: {
    store: STORE,
    "discard-import": { about: "end an unfinished import into it, and delete the imported rows" },
  },
  examples: ["PM_TRANSFER_KEY=… pylota-webhooks store thaw --store api+https://old.example.com"],
  async run(line) {
    const side = sideOf(line, "store"), store = shown(line, side);
    if (typeof side === "string") await mustExist(line.host.storage, side, "thaw");
    await announceStore(line, side);
    const { before, after } = await withEnd(line, side, async (end) => {
      const before = (await end.status()).state;
      if (before !== "importing" || !line.has("discard-import")) {
        return { before, after: (await end.thaw()).state };
      }
      for (;;) {
        const { state } = await end.discardImport();
        if (state !== "importing") return { before, after: state };
      }
    });
    if (before !== "importing") warnIneffective(line, ["discard-import"], "without an unfinished import");
    const text = {
      running: "was not frozen.",
      frozen:
        "is thawed, and delivers what waits in it. Run no copy of it: each delivery would be sent twice.",
      importing: `has discarded its import, and is ${
        after === "frozen" ? "frozen as before" : "empty again"
      }.`,
    }[before];
    line.answer({ store, was: before, state: after }, `${store} ${text}`);
  },
};

const compactCommand: Command = {
  name: "store compact",
  kind: "offline",
  summary: "return the free space of a stopped service's file to the disk",
  options: { store: { value: "FILE", about: "the store's file (default PM_STORE)" } },
  examples: ["pylota-webhooks store compact --store ./data/pm.db"],
  async run(line) {
    const { storage, random } = line.host, store = storeOption(line, "store") ?? line.need("store");
    if (!driverIn(storage, store).can.file) {
      throw new Refused(
        "not_a_file",
        `Cannot compact ${shown(line, store)}: pylota-webhooks does that only for files.`,
        "A database reuses its free space. To shrink one, use its own tools, such as PostgreSQL's VACUUM FULL.",
      );
    }
    await mustExist(storage, store, "compact");
    await announceStore(line, store);
    const compacted = await compactStore(store, random), { rows, bytes, bytes_before } = compacted;
    line.answer(
      { store, ...compacted },
      `${store}: ${rows} rows, from ${byteSize(bytes_before)} to ${byteSize(bytes)}`,
    );
  },
};

export const storeCommands: Command[] = [
  copyCommand,
  promoteCommand,
  freezeCommand,
  thawCommand,
  compactCommand,
];

/** A running service's URL, or a store as in `PM_STORE`, which is the default. */
function sideOf(line: Line, option: string, given = line.text(option)): URL | string {
  const url = given === undefined ? null : serviceUrlIn(`--${option}`, given);
  if (url !== null) return url;
  const store = given === undefined
    ? storeOption(line, option) ?? line.need(option)
    : storeArgument(line, `--${option}`, given);
  mustBeStore(line.host, option, store);
  return store;
}

const shown = ({ host }: Line, side: URL | string): string =>
  side instanceof URL ? `api+${side.href.replace(/\/$/, "")}` : driverIn(host.storage, side).show(side);

function nextSteps(
  from: URL | string,
  to: URL | string,
  { secrets, held }: { secrets: boolean; held: boolean },
): string {
  const ofSecrets = to instanceof URL
    ? ""
    : secrets
    ? "Its secrets went with it.\n"
    : "Its secrets are those of the service's environment.\n";
  if (held) return `${ofSecrets}The copy is held. ${fixOfHold({ reason: "backup" })}`;
  const target = to instanceof URL
    ? "The service runs on it now, with the old one's API keys."
    : "Name it in PM_STORE and start the service.";
  const source = from instanceof URL
    ? "The old service stays frozen. To go back to it, run: pylota-webhooks store thaw --store api+URL"
    : "The old store is held. To go back to it, run: pylota-webhooks store promote";
  return `${ofSecrets}${target}\n${source}`;
}

/** A line now and then: a large store takes minutes. */
function makeProgress(): TransferOptions["progress"] {
  let saidAt = realClock();
  return (what, rows) => {
    if (realClock() - saidAt < SAID_EVERY_MS) return;
    saidAt = realClock();
    console.error(`${rows} rows ${what}`);
  };
}
