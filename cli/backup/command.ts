/**
 * `pylota-webhooks backup` copies the store's file while services run. `pylota-webhooks restore` makes a new store of such a
 * copy.
 */
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { secretsPath } from "../../lib/settings/local_secrets.ts";
import { exists, FOLDER_MODE, hasCode, PRIVATE_MODE } from "../../runtimes/shared/files.ts";
import { fixOfHold, HOLD_EFFECT } from "../../lib/store/live/hold.ts";
import { isTrial } from "../../lib/store/live/recognise.ts";
import type { StoredHold } from "../../lib/store/rows/store.ts";
import { VERSIONS } from "../../migrations/versions.ts";
import { copyStore, mustBeFile } from "./copy_store.ts";
import type { Copied } from "./sqlite_backup.ts";
import { type Command, type Line, Refused } from "../command.ts";
import { settingsOf } from "../open_store.ts";
import { storeArgument, storeOption } from "../store_argument.ts";
import { announceStore } from "../store_target.ts";

const SECRET_NAMES = ["PM_MASTER_KEY", "PM_MASTER_KEY_NEXT", "PM_KEY_PEPPER", "PM_HASH_KEY"];

export const backupCommands: Command[] = [
  {
    name: "backup",
    kind: "offline",
    summary: "copy the store's file, consistent, while services run on it",
    args: ["FILE"],
    options: {},
    examples: ["pylota-webhooks backup /backups/pm-2026-10-09.db"],
    async run(line) {
      const { store } = settingsOf(line);
      const file = storeArgument(line, "FILE", line.args[0]!);
      mustBeFile(line.host.storage, store);
      mustBeFile(line.host.storage, file);
      if (!await exists(dirname(file))) {
        throw new Refused(
          "no_folder",
          `Cannot write ${file}: its folder does not exist.`,
          "Create it, or mount its disk.",
        );
      }
      const hold: StoredHold = { reason: "backup", as_of: line.host.now() };
      const { secrets, schema_version: _, ...copied } = await copyWithSecrets(line, store, file, hold);
      line.answer(
        { file, secrets, ...copied },
        `${file}: ${copied.rows} rows, ${copied.bytes} bytes, everything up to version ${copied.versionstamp}\n` +
          (secrets === null
            ? keepSecrets()
            : `${secrets}: its secrets; keep it as safe as the keys it holds`),
      );
    },
  },
  {
    name: "restore",
    kind: "offline",
    summary: "create a new, held store from a backup; an existing file is never overwritten",
    args: ["FILE"],
    options: { to: { value: "PATH", about: "the new store's file (default PM_STORE)" } },
    examples: [
      "PM_STORE=./data/pm.db pylota-webhooks restore /backups/pm-2026-10-09.db",
      "pylota-webhooks restore /backups/pm-2026-10-09.db --to ./look.db",
    ],
    async run(line) {
      const file = storeArgument(line, "FILE", line.args[0]!), to = storeOption(line, "to");
      if (!to) {
        throw new Refused(
          "no_target",
          "Cannot restore: neither --to nor PM_STORE names the new file.",
          "Name it.",
        );
      }
      mustBeFile(line.host.storage, file);
      mustBeFile(line.host.storage, to);
      await announceStore(line, to);
      await mkdir(dirname(to), { recursive: true, mode: FOLDER_MODE });
      const copied = await copyWithSecrets(line, file, to, { reason: "backup" });
      line.answer(
        { file: to, ...copied },
        `${to}: ${copied.rows} rows, everything up to version ${copied.versionstamp}\n` +
          (copied.secrets === null ? "" : `${copied.secrets}: its secrets\n`) +
          (copied.schema_version > VERSIONS.length
            ? "It is of a newer release: start that one on it.\n"
            : "") +
          `The store is held. ${HOLD_EFFECT}\n${fixOfHold({ reason: "backup" })}`,
      );
    },
  },
];

/** A trial's copy gets the trial's secrets. Those of production never lie beside a backup. */
async function copyWithSecrets(
  line: Line,
  from: string,
  to: string,
  hold: StoredHold,
): Promise<Copied & { secrets: string | null; schema_version: number }> {
  const { schema, ...copied } = await copyStore(from, to, line.host, hold);
  const secrets = !isTrial(schema?.environment, line.env)
    ? null
    : await copySecrets(from, to).catch(async (error) => {
      await rm(to);
      throw error;
    });
  return { secrets, ...copied, schema_version: schema?.version ?? 0 };
}

/**
 * Copies the development secrets that lie beside a store. Null: there are none, they come from the
 * environment.
 */
async function copySecrets(from: string, to: string): Promise<string | null> {
  const source = secretsPath(from), target = secretsPath(to);
  let text: string;
  try {
    text = await readFile(source, "utf8");
  } catch (error) {
    if (hasCode(error, "ENOENT")) return null;
    throw new Refused(
      "unreadable",
      `Cannot read ${source}: ${(error as Error).message}.`,
      "Check its permissions.",
    );
  }
  try {
    await writeFile(target, text, { flag: "wx", mode: PRIVATE_MODE });
  } catch (error) {
    const why = hasCode(error, "EEXIST") ? "it exists already" : (error as Error).message;
    throw new Refused("exists", `Cannot write ${target}: ${why}.`, "Choose another name.");
  }
  return target;
}

const keepSecrets = (): string =>
  `Its secrets are not in it. Keep ${SECRET_NAMES.join(", ")} (those that are set) in another place: ` +
  "without them no endpoint's secret opens and no API key is known.";
