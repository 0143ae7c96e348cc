/** Which places a store can be opened at, and what each kind of store can do. */
import assert from "node:assert/strict";
import { OpenStoreError } from "../../../lib/store/open_store.ts";
import { driverOf, openStore } from "../../support/deno_store.ts";

Deno.test("open_store: a path, memory, a URL and the platform's own are told apart", () => {
  const cases: [path: string, name: string, shown: string][] = [
    ["./data/pm.db", "file", "./data/pm.db"],
    ["/var/lib/pm/pm.db", "file", "/var/lib/pm/pm.db"],
    [":memory:", "memory", ":memory:"],
    ["https://me:secret@api.deno.com/databases/x/connect", "remote", "api.deno.com"],
    ["http://127.0.0.1:4512", "remote", "127.0.0.1:4512"],
    ["platform", "platform", "platform"],
    ["postgres://me:secret@db.example.com/pm", "postgres", "db.example.com:5432/pm"],
  ];
  for (const [path, name, shown] of cases) {
    const driver = driverOf(path);
    assert.deepEqual([driver.name, driver.fault(path), driver.show(path)], [name, null, shown]);
  }
  assert.match(driverOf("https://").fault("https://")!, /^must be a URL/);
});

Deno.test("open_store: a URL of PostgreSQL that is none is refused without its password", () => {
  const cases = ["me:1#2/secret@db/pm", "me:1?2/secret@db/pm", "me:12/secret@db/pm", "me:secret%@db/pm"];
  for (const rest of cases) {
    const url = `postgres://${rest}`, fault = driverOf(url).fault(url);
    assert.match(fault ?? "none", /^must be a URL.*password are percent-encoded\.$/, url);
  }
  const unknown = "postgres://me:secret@db/pm?sslmode=maybe";
  assert.match(driverOf(unknown).fault(unknown)!, /^has an sslmode that is none of/);
});

Deno.test("open_store: what is reached over KV Connect has no queue and one job shard, and only a file can be copied", () => {
  const can = (path: string) => {
    const { queue, file, lasting, jobShards } = driverOf(path).can;
    return { queue, file, lasting, jobShards };
  };
  assert.deepEqual(can("./pm.db"), { queue: true, file: true, lasting: true, jobShards: 8 });
  assert.deepEqual(can(":memory:"), { queue: true, file: false, lasting: false, jobShards: 8 });
  for (const path of ["https://kv.example.com/connect", "platform"]) {
    assert.deepEqual(can(path), { queue: false, file: false, lasting: true, jobShards: 1 });
  }
});

Deno.test("open_store: makes the folder for this user alone, keeps what was written, one commit at a time", async () => {
  const dir = await Deno.makeTempDir();
  try {
    const path = `${dir}/data/pm.db`;
    const first = await openStore(path);
    await first.kv.atomic().set(["a"], 1).commit();
    first.kv.close();
    assert.equal((await Deno.stat(`${dir}/data`)).mode! & 0o777, 0o700);
    const second = await openStore(path);
    assert.equal((await second.kv.get(["a"])).value, 1);
    assert.deepEqual([second.name, second.can.commitsInFlight], ["file", 1]);
    second.kv.close();
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
});

Deno.test("open_store: its files are for this user alone, also those that were there for others to read", async () => {
  const dir = await Deno.makeTempDir();
  const path = `${dir}/pm.db`, files = [path, `${path}-wal`, `${path}-shm`];
  const modes = () => files.map((file) => Deno.statSync(file).mode! & 0o777);
  try {
    const made = await openStore(path);
    await made.kv.atomic().set(["a"], 1).commit();
    assert.deepEqual(modes(), [0o600, 0o600, 0o600]);
    for (const file of files) await Deno.chmod(file, 0o644);
    const again = await openStore(path);
    await again.kv.atomic().set(["a"], 2).commit();
    assert.deepEqual(modes(), [0o600, 0o600, 0o600]);
    again.kv.close();
    made.kv.close();
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
});

Deno.test("open_store: a file that is no store, or a folder that is a file, is refused with the way out", async () => {
  const dir = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(
      `${dir}/text.db`,
      "this is not a database, and it is long enough to be read as one\n".repeat(20),
    );
    for (const path of [`${dir}/text.db`, `${dir}/text.db/pm.db`]) {
      await assert.rejects(
        openStore(path),
        (error) =>
          error instanceof OpenStoreError && error.message.includes(path) &&
          /a folder this user may write to/.test(error.message),
      );
    }
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
});
