/**
 * `deno task bench retention [--events N] [--batch N] [--stores file,postgres] [--runtimes deno,node]`:
 * how many events retention deletes a second, with their attempts and including its rests. It is measured alone, and
 * beside 64 callers that append as fast as they can. Exits 1 if retention falls too far behind them.
 */
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { PgServer } from "../../tests/support/postgres.ts";
import { cachedBundle } from "../../tools/test/bundle_cache.ts";
import { requireNode } from "../../tools/test/nodes.ts";
import { createDatabase, DURABLE } from "../databases.ts";
import { inFolder } from "../folder.ts";
import { choiceOf, countOf, storesOf, TEXT } from "../flags.ts";
import { atLeast, isWithin, MIN_ROUNDS, verdictOnRatios } from "../limits.ts";
import { RUNTIMES, STORES } from "../sides.ts";
import type { RetentionOrder, RetentionRates } from "./retention_process.ts";

/** On the events that are deleted, for each one that the flood appends. */
const LIMIT = atLeast(0.5);
const ENTRY = "bench/standard/retention_process.ts";

const flags = parseArgs({ options: { events: TEXT, batch: TEXT, stores: TEXT, runtimes: TEXT } }).values;
const events = countOf("events", flags.events, 50_000), batch = countOf("batch", flags.batch, 1);
const stores = storesOf(flags.stores, STORES),
  runtimes = choiceOf("runtimes", flags.runtimes, RUNTIMES) ?? RUNTIMES;

async function measure(runtime: string, order: RetentionOrder, signal: AbortSignal): Promise<RetentionRates> {
  const [program, ...args] = runtime === "node"
    ? [requireNode().path, cachedBundle(ENTRY)]
    : [Deno.execPath(), "run", "--allow-all", fileURLToPath(import.meta.resolve(`../../${ENTRY}`))];
  const { success, stdout } = await new Deno.Command(program!, {
    args: [...args, JSON.stringify(order)],
    stderr: "inherit",
    signal,
  }).output();
  if (!success) throw new Error(`Cannot measure retention on ${runtime}: its process failed.`);
  return JSON.parse(new TextDecoder().decode(stdout));
}

await inFolder(async (folder, signal) => {
  await using receiver = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    await request.bytes();
    return new Response(null, { status: 204 });
  });
  await using postgres = stores.includes("postgres") ? await PgServer.start({ settings: DURABLE }) : null;
  const origin = `http://127.0.0.1:${receiver.addr.port}`;
  for (const kind of stores) {
    for (const runtime of runtimes) {
      const ratios: number[] = [];
      // Only a ratio beyond the limit is measured again.
      while (ratios.length < MIN_ROUNDS && !ratios.some((ratio) => isWithin(LIMIT, ratio))) {
        const file = `${folder}/${runtime}-${ratios.length}.db`;
        const store = kind === "file" ? file : await createDatabase(postgres!.url());
        const { alone, loaded } = await measure(runtime, { store, origin, events, batch }, signal);
        console.log(
          `${kind} on ${runtime}: ${alone.deleted} events deleted a second (${alone.rows} rows and ${alone.cpuUs} µs of ` +
            `the service's CPU each); ${loaded.deleted} beside ${loaded.appended} appended a second`,
        );
        ratios.push(loaded.deleted / loaded.appended);
      }
      if (verdictOnRatios(LIMIT, ratios) !== "NO") continue;
      console.log(
        `missed: ${kind} on ${runtime}, ${LIMIT.kind} ${LIMIT.bound} deleted for each one appended`,
      );
      Deno.exitCode = 1;
    }
  }
});
