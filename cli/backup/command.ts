/**
 * `pylota-webhooks backup` copies the store's file while services run. `pylota-webhooks restore` makes a new store of such a
 * copy.
 */
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { secretsPath } from "../../lib/settings/local_secrets.ts";
import { exists, FOLDER_MODE, hasCode, PRIVATE_MODE } from "../../runtimes/shared/files.ts";
import { schemaOfRows, schemaRow, storeKeys } from "../../lib/store/rows/store.ts";
import { VERSIONS } from "../../migrations/versions.ts";
import type { ProcessHost } from "../../service/host.ts";
import { copyStore, mustBeFile } from "./copy_store.ts";
import { type Command, Refused } from "../command.ts";
import { openStore, settingsOf } from "../open_store.ts";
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
      const secrets = await copySecrets(store, file);
      let copied;
      try {
        copied = await copyStore(store, file, line.host);
      } catch (error) {
        if (secrets !== null) await rm(secrets);
        throw error;
      }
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
    summary: "create a new store from a backup; an existing file is never overwritten",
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
      const secrets = await copySecrets(file, to);
      try {
        const copied = await copyStore(file, to, line.host);
        const version = await schemaOf(line.host, to);
        line.remark(
          "warning: a restore undoes later revocations, deletions, cancellations, erasures and rotations. Start " +
            "with serve --no-deliveries, and repeat them from an exported audit log: see /docs/operate/restore",
        );
        line.answer(
          { file: to, secrets, ...copied, schema_version: version },
          `${to}: ${copied.rows} rows, everything up to version ${copied.versionstamp}\n` +
            (secrets === null ? `${keepSecrets()}\n` : `${secrets}: its secrets\n`) +
            (version > VERSIONS.length ? "It is of a newer release: start that one on it.\n" : "") +
            "What was delivered since the copy is delivered again: receivers deduplicate by webhook-id. " +
            "What was appended since is gone, and its sequence numbers are assigned again.",
        );
      } catch (error) {
        if (secrets !== null) await rm(secrets);
        throw error;
      }
    },
  },
];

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
  `Its secrets are not in it. Keep ${SECRET_NAMES.join(", ")} (those that are set) with it: ` +
  "without them no endpoint's secret opens and no API key is known.";

async function schemaOf(host: ProcessHost, path: string): Promise<number> {
  const { kv } = await openStore(host, path);
  try {
    const row = schemaRow.safeParse((await kv.get(storeKeys.schema())).value).data;
    return row === undefined ? 0 : schemaOfRows(row).version;
  } finally {
    kv.close();
  }
}
