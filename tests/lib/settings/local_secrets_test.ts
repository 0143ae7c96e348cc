/** The secrets of a development store: made once, and kept where every process of the store finds them. */
import assert from "node:assert/strict";
import { completeConfig, notesOf } from "../../../lib/settings/config.ts";
import { localSecrets, LocalSecretsError, secretsPath } from "../../../lib/settings/local_secrets.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { parseConfig } from "../../../runtimes/deno/config.ts";
import { storage } from "../../../runtimes/deno/store/storage.ts";

const STARTS = 12;

/** A store in a folder of its own. */
async function withStore(body: (path: string, kv: Deno.Kv) => Promise<void>): Promise<void> {
  const dir = await Deno.makeTempDir();
  const kv = await Deno.openKv(`${dir}/pm.db`);
  try {
    await body(`${dir}/data/pm.db`, kv);
  } finally {
    kv.close();
    await Deno.remove(dir, { recursive: true });
  }
}

const atOnce = (path: string, kv: Deno.Kv) =>
  Promise.all(Array.from({ length: STARTS }, () => localSecrets(path, kv, realRandom, storage)));

Deno.test("local_secrets: made once, kept beside the file for this user alone, and found again", () =>
  withStore(async (path, kv) => {
    const first = await localSecrets(path, kv, realRandom, storage);
    await Deno.chmod(secretsPath(path), 0o644);
    const again = await localSecrets(path, kv, realRandom, storage);
    assert.ok(first.masterKey.equals(again.masterKey) && first.hashKey.equals(again.hashKey));
    assert.ok(!first.masterKey.equals(first.keyPepper));
    assert.equal((await Deno.stat(secretsPath(path))).mode! & 0o777, 0o600);
    assert.equal((await kv.get(storeKeys.localSecrets())).value, null, "the file itself holds none");
  }));

Deno.test("local_secrets: starts at the same time agree, and leave nothing else behind", () =>
  withStore(async (path, kv) => {
    const all = await atOnce(path, kv);
    for (const one of all) assert.ok(one.masterKey.equals(all[0]!.masterKey));
    const names: string[] = [];
    for await (const file of Deno.readDir(path.slice(0, path.lastIndexOf("/")))) names.push(file.name);
    assert.deepEqual(names, ["pm.db.secrets.json"]);
  }));

Deno.test("local_secrets: a broken file is refused, never replaced: it may still hold the only keys", () =>
  withStore(async (path, kv) => {
    await localSecrets(path, kv, realRandom, storage);
    for (const text of ["", "{}", `{"PM_MASTER_KEY":"AA==","PM_KEY_PEPPER":"AA==","PM_HASH_KEY":"AA=="}`]) {
      await Deno.writeTextFile(secretsPath(path), text);
      await assert.rejects(
        localSecrets(path, kv, realRandom, storage),
        (error) => error instanceof LocalSecretsError && error.message.includes(secretsPath(path)),
      );
      assert.equal(await Deno.readTextFile(secretsPath(path)), text);
    }
  }));

Deno.test("local_secrets: a store that is no file keeps them itself, and starts at the same time agree", () =>
  withStore(async (_, kv) => {
    const all = await atOnce("platform", kv);
    for (const one of all) assert.ok(one.keyPepper.equals(all[0]!.keyPepper));
    await kv.set(storeKeys.schema(), { version: 2 });
    const later = await localSecrets("platform", kv, realRandom, storage);
    assert.ok(later.masterKey.equals(all[0]!.masterKey) && later.hashKey.equals(all[0]!.hashKey));
  }));

Deno.test("local_secrets: a store in use gets no new ones: its service has others", () =>
  withStore(async (_, kv) => {
    await kv.set(storeKeys.schema(), { version: 2 });
    const refused = (error: Error) =>
      error instanceof LocalSecretsError && /store kv\.example\.com.*PM_KEY_PEPPER/.test(error.message);
    await assert.rejects(localSecrets("https://kv.example.com/connect", kv, realRandom, storage), refused);
    assert.equal((await kv.get(storeKeys.localSecrets())).value, null);
  }));

Deno.test("local_secrets: given ones are not replaced, and where all are given none are made", () =>
  withStore(async (_, kv) => {
    const [a, b, c] = ["A", "B", "C"].map((letter) => `${letter.repeat(42)}A=`);
    const some = parseConfig({ PM_STORE: "platform", PM_KEY_PEPPER: a! });
    const all = parseConfig({
      PM_STORE: "platform",
      PM_KEY_PEPPER: a!,
      PM_MASTER_KEY: b!,
      PM_HASH_KEY: c!,
    });
    assert.deepEqual((await completeConfig(all, kv, realRandom, storage)).secrets, all.secrets);
    assert.equal((await kv.get(storeKeys.localSecrets())).value, null);
    assert.deepEqual(notesOf(all, storage), []);

    const config = await completeConfig(some, kv, realRandom, storage);
    assert.ok(config.secrets.keyPepper.equals(some.secrets.keyPepper!));
    assert.equal(config.secrets.masterKey.bytes.length, 32);
    assert.match(notesOf(some, storage).join(), /The secrets live in the store/);
  }));
