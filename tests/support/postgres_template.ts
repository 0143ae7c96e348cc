/** New data folders for PostgreSQL. `initdb` runs once per installation; all later folders are copies of its result. */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import process from "node:process";
import { cacheFolder } from "../../tools/test/cache.ts";
import { type ProgramOptions, runProgram } from "./within.ts";

async function run(program: string, args: string[], options: ProgramOptions = {}): Promise<void> {
  const { code, stderr } = await runProgram(program, args, { ...options, cwd: "/" });
  if (code !== 0) throw new Error(`${program}: ${stderr}`);
}

/** Creates `data` as `initdb -D data …args` does when `owner` runs it. */
export async function createDataFolder(
  data: string,
  initdb: string,
  args: string[],
  owner: Pick<ProgramOptions, "uid" | "gid">,
): Promise<void> {
  const inputs = [initdb, (await stat(initdb)).ctimeMs, args, owner, process.getuid?.(), process.env.TZ];
  const templates = join(cacheFolder(), "postgres");
  const template = join(templates, createHash("sha256").update(JSON.stringify(inputs)).digest("hex"));
  if (existsSync(template)) return await run("cp", ["-a", template, data]);

  await run(initdb, ["-D", data, ...args], owner);
  await mkdir(templates, { recursive: true });
  const partial = await mkdtemp(join(templates, "partial-"));
  try {
    await run("cp", ["-a", data, join(partial, "data")]);
    await rename(join(partial, "data"), template); // so it appears whole or not at all
  } catch (error) {
    if (!existsSync(template)) throw error; // else another test was first
  } finally {
    await rm(partial, { recursive: true });
  }
}
