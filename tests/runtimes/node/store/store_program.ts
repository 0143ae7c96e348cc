/** A program on a store, for either runtime: `store_program.ts MODE STORE [COUNT]`. */
import process from "node:process";
import { importOnDeno, RUNTIME } from "../../../support/runtime.ts";
import { dump } from "../../../support/snapshots/dump.ts";

type Opener = typeof import("./open.ts");
const { openStore } = RUNTIME === "deno"
  ? await importOnDeno<Opener>("tests/support/deno_store.ts")
  : await import("./open.ts");

const [mode, path, count] = process.argv.slice(2);
const { kv } = await openStore(path!);

if (mode === "dump") {
  console.log(await dump(kv as Deno.Kv));
  kv.close();
} else if (mode === "count") {
  for (let done = 0; done < Number(count);) {
    const { value, versionstamp } = await kv.get<number>(["count"]);
    const operation = kv.atomic().check({ key: ["count"], versionstamp }).set(["count"], (value ?? 0) + 1);
    if ((await operation.commit()).ok) done++;
  }
  kv.close();
} else {
  // Nothing but the store's pending calls keeps this process alive.
  void kv.listenQueue(() => {});
  const commit = kv.atomic().set(["a"], 1).commit();
  if (mode === "close") {
    kv.close();
    void commit.then(({ ok }) => console.log(ok));
  } else void commit.then(() => kv.get(["a"])).then(({ value }) => console.log(value === 1));
}
