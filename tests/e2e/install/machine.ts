/** A user's machine, as far as an install sees it: a PATH with one Node, and a clone to install from. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { envWithoutSettings } from "../../../tools/test/environment.ts";
import { Process } from "../process/support/process.ts";
import { BUILD_PATIENCE_MS, type Ran, runProgram } from "../../support/within.ts";

/** The first of that name on this process's PATH. */
export const which = (name: string): string | undefined =>
  Deno.env.get("PATH")!.split(delimiter).map((folder) => join(folder, name)).find((path) => existsSync(path));

export interface Machine {
  /** An empty folder outside the checkout. */
  home: string;
  run(program: string, args: string[], env?: Record<string, string>): Promise<Ran>;
  /** The same, and it must succeed. */
  expect(program: string, args: string[], env?: Record<string, string>): Promise<Ran>;
  start(program: string, args: string[], env?: Record<string, string>): Process;
}

/** @param programs what is on its PATH beside npm, git and what these need: `{ node: "/usr/bin/node" }` */
export async function makeMachine(folder: string, programs: Record<string, string>): Promise<Machine> {
  const bin = join(folder, "bin"), home = join(folder, "my app");
  for (const path of [bin, home]) await Deno.mkdir(path, { recursive: true });
  const basics = ["npm", "npx", "git", "sh", "sed", "basename", "uname"].map((name) => [name, which(name)!]);
  for (const [name, path] of Object.entries<string>({ ...Object.fromEntries(basics), ...programs })) {
    await Deno.symlink(path!, join(bin, name!));
  }
  const inherited = Object.entries(envWithoutSettings()).filter(([name]) =>
    !/^npm_(config_(package|local_prefix)|command)$/.test(name)
  );
  const options = (more = {}) => ({
    cwd: home,
    clearEnv: true,
    env: {
      ...Object.fromEntries(inherited),
      PATH: bin,
      NO_COLOR: "1",
      npm_config_prefer_offline: "true",
      ...more,
    },
  });
  const start: Machine["start"] = (program, args, env) =>
    new Process(
      new Deno.Command(program, { ...options(env), args, stdin: "null", stdout: "piped", stderr: "piped" })
        .spawn(),
    );
  const run: Machine["run"] = (program, args, env) =>
    runProgram(program, args, { ...options(env), patienceMs: BUILD_PATIENCE_MS });
  return {
    home,
    start,
    run,
    async expect(program, args, env) {
      const ran = await run(program, args, env);
      assert.equal(ran.code, 0, `${program} ${args.join(" ")}\n${ran.stderr}`);
      return ran;
    },
  };
}
