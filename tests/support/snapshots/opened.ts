/** The snapshots that tests open. Until this release has its files, its snapshot is made in memory. */
import { RELEASE } from "../../../lib/release.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { reply } from "../../lib/http/auth/support.ts";
import { migrateStore } from "../migrations.ts";
import type { World } from "../world.ts";
import { load } from "./dump.ts";
import type { Facts } from "./facts.ts";
import { makeSnapshot } from "./make.ts";
import { openMemoryStore } from "../memory_store.ts";

const HERE = new URL("./", import.meta.url);
const STORED = [...Deno.readDirSync(HERE)].flatMap(({ name }) => /^(.+)\.jsonl$/.exec(name)?.[1] ?? []);
const byVersion = (a: string, b: string): number => a.localeCompare(b, "en", { numeric: true });
export const RELEASES: string[] = [...new Set([...STORED, RELEASE])].sort(byVersion);

export const releasesFrom = (first: string): string[] =>
  RELEASES.filter((release) => byVersion(release, first) >= 0);

let unreleased: ReturnType<typeof makeSnapshot> | undefined;

export async function readSnapshot(release: string): ReturnType<typeof makeSnapshot> {
  if (!STORED.includes(release)) return await (unreleased ??= makeSnapshot());
  const text = (suffix: string) => Deno.readTextFile(new URL(`${release}.${suffix}`, HERE));
  return { rows: await text("jsonl"), facts: JSON.parse(await text("facts.json")) };
}

/** Opens a snapshot as this release does at its start. */
export async function opened(
  release: string,
  body: (kv: Deno.Kv, facts: Facts) => Promise<void>,
): Promise<void> {
  const { rows, facts } = await readSnapshot(release);
  using kv = await openMemoryStore();
  await load(kv, rows);
  // A minute later its heartbeat has expired, so the start does not watch it.
  await migrateStore(kv, { now: () => facts.now + MINUTE_MS });
  await body(kv, facts);
}

/** From now on the receivers of `facts.receivers` accept, and their token servers give a token. */
export function answerAsReceivers(w: World, { receivers = [] }: Facts): void {
  for (const { url, status = 200, token } of receivers) {
    w.net.at(url, status);
    if (token) w.net.at(token.url, reply(200, { access_token: token.value, token_type: "Bearer" }));
  }
}
