/** Copies of a store where the system refuses what Linux allows. The refusals are imitated at Node's file functions. */
import assert from "node:assert/strict";
import fs from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { test } from "node:test";
import { copyStore } from "../../../../cli/backup/copy_store.ts";
import { openStore } from "../../../../cli/open_store.ts";
import { nodeHost } from "../../../../runtimes/node/host.ts";
import { files } from "../../../../runtimes/shared/files.ts";
import { inFolder } from "../../../support/folder.ts";

const refusing = (code: string) => () => Promise.reject(Object.assign(new Error(code), { code }));

test("backup: it needs no flush of a read-only handle, as on Windows, and no hard link, as on exFAT", (t) =>
  inFolder(async (folder) => {
    const host = nodeHost(), { kv } = await openStore(host, `${folder}/pm.db`), { open } = fs;
    await kv.atomic().set(["k"], 1).commit();
    t.mock.method(fs, "link", refusing("EISDIR"));
    t.mock.method(
      fs,
      "open",
      async (path: string, flags = "r") =>
        Object.assign(await open(path, flags), flags === "r" && { sync: refusing("EPERM") }),
    );
    syncBuiltinESMExports();
    try {
      const raced = await Promise.allSettled(
        [1, 2, 3].map(() => copyStore(`${folder}/pm.db`, `${folder}/copy.db`, host)),
      );
      assert.deepEqual(raced.map(({ status }) => status).sort(), ["fulfilled", "rejected", "rejected"]);
      assert.equal((await copyStore(`${folder}/copy.db`, `${folder}/restored.db`, host)).rows, 1);
      assert.equal(await files.createPrivate(`${folder}/secrets`, "first", host.random), true);
      assert.equal(await files.createPrivate(`${folder}/secrets`, "second", host.random), false);
      assert.equal(await files.readPrivate(`${folder}/secrets`), "first");
      const left = (await fs.readdir(folder)).filter((name) => !name.startsWith("pm.db"));
      assert.deepEqual(left.sort(), ["copy.db", "restored.db", "secrets"]);
    } finally {
      t.mock.restoreAll();
      syncBuiltinESMExports();
      kv.close();
    }
  }));
