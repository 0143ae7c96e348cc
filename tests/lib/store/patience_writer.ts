/** A process of patience_test.ts: adds to a count, under a check, as often as it was told to. */
import { openStore } from "../../support/deno_store.ts";

const [path, commits] = Deno.args as [string, string];
const { kv } = await openStore(path);
for (let done = 0; done < Number(commits);) {
  const { value, versionstamp } = await kv.get<number>(["count"]);
  const operation = kv.atomic().check({ key: ["count"], versionstamp }).set(["count"], (value ?? 0) + 1);
  if ((await operation.commit()).ok) done++;
}
kv.close();
