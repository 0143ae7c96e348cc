/** A user's project, in which the packages and the generated files of one version can replace those of another. */
import assert from "node:assert/strict";
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { findCommit } from "../../../../../bench/snapshots.ts";
import { checkoutOf } from "../../../../support/checkouts.ts";
import { JAVASCRIPT_PACKAGE, PYTHON_PACKAGE } from "../../../../../clients/packages.ts";
import { requireNode } from "../../../../../tools/test/nodes.ts";
import { commandOf, type Env } from "../../../process/support/process.ts";
import { ROOT } from "../../../../support/runtime.ts";
import { runCommands, runTool } from "../../../../support/toolchains.ts";
import { type Export, projectOf } from "./programs.ts";

export const EXPRESS = "express@5.3.0";
/** TypeScript 7 compiles the programs. `compare_types.mjs` needs the JavaScript API of version 5. */
const PACKAGES =
  `typescript@7.1.2 typescript-api@npm:typescript@5.9.3 ${EXPRESS} @types/express@5.0.6 @types/node@26.6.13 ` +
  "pg@8.23.1 @types/pg@8.23.1";

export interface Checkout {
  /** With a closing slash. */
  root: string;
  version: string;
  /** Holds the command `pylota-webhooks`, and later the unpacked clients. */
  folder: string;
}

export interface Comparison {
  exports: Export[];
  breaks: string[];
}

/** @param commit undefined for the working tree */
export async function checkOut(commit: string | undefined, folder: string): Promise<Checkout> {
  const root = commit === undefined ? ROOT : await checkoutOf(await findCommit(commit));
  mkdirSync(folder);
  const words = commandOf("pylota-webhooks", { root });
  const script = `#!/bin/sh\ncd '${root}' && exec '${words.join("' '")}' "$@"\n`;
  writeFileSync(`${folder}/pylota-webhooks`, script, { mode: 0o755 });
  return { root, folder, version: JSON.parse(readFileSync(`${root}deno.json`, "utf8")).version };
}

/** Unpacks the checkout's clients from a URL of a service or of a folder, into `package/` and `site/`. */
export async function unpackClients({ folder, version }: Checkout, url: string): Promise<void> {
  for (const name of [JAVASCRIPT_PACKAGE.fileName(version), PYTHON_PACKAGE.fileName(version)]) {
    writeFileSync(`${folder}/${name}`, await (await fetch(`${url}/${name}`)).bytes());
  }
  await runCommands("tar -xzf *.tgz; python -m zipfile -e *.whl site", { cwd: folder });
}

export class Workspace {
  readonly #generated = new Map<string, string>();

  private constructor(readonly folder: string, readonly env: Env) {}

  static async create(folder: string, env: Env): Promise<Workspace> {
    const workspace = new Workspace(folder, { ...env, PYTHONPATH: `${folder}/site` });
    cpSync(projectOf(ROOT), folder, { recursive: true });
    for (const name of ["compare_types.mjs", "compare_types.py", "requests.mjs"]) {
      workspace.copy(fileURLToPath(new URL(name, import.meta.url)), name);
    }
    const storage = readFileSync(`${ROOT}tests/runtimes/workers/outbox/support/sqlite_storage.ts`, "utf8");
    workspace.write(
      "sqlite_storage.ts",
      storage.replace(/".*durable_object\.js"/, '"pylota/durable-object"'),
    );
    workspace.write("package.json", '{ "type": "module" }');
    await runCommands(`npm install --prefer-offline --no-audit --no-fund ${PACKAGES}`, { cwd: folder });
    return workspace;
  }

  write(path: string, text: string): void {
    writeFileSync(`${this.folder}/${path}`, text);
  }

  copy(source: string, path: string): void {
    rmSync(`${this.folder}/${path}`, { recursive: true, force: true });
    cpSync(source, `${this.folder}/${path}`, { recursive: true });
  }

  /** Installs both clients under this package name. */
  install({ folder }: Checkout, name: "pylota" | "released"): void {
    this.copy(`${folder}/package`, `node_modules/${name}`);
    this.copy(`${folder}/site/pylota`, `site/${name}`);
  }

  /** Returns the standard output. Fails if the program does. */
  async run(program: string, args: string[]): Promise<string> {
    const path = program === "node" ? requireNode().path : program;
    const { code, stdout, stderr } = await runTool(path, args, {
      cwd: this.folder,
      env: this.env,
    });
    assert.ok(code === 0, `${program} ${args.join(" ")}\n${stdout}${stderr}`);
    return stdout;
  }

  /** The module that the checkout's command generates from a file of the workspace. */
  async generate({ folder }: Checkout, file: string, options: readonly string[]): Promise<string> {
    const args = ["types", "generate", "--from", `${this.folder}/${file}`, ...options],
      key = folder + args.join();
    if (!this.#generated.has(key)) {
      this.#generated.set(key, await this.run(`${folder}/pylota-webhooks`, args));
    }
    return this.#generated.get(key)!;
  }

  /** @param modules the released and the current module, by the name under which a program imports it */
  async compare(
    language: "ts" | "py",
    mode: "additive" | "exact",
    modules: Record<string, string[]>,
  ): Promise<Comparison> {
    const [program, script] = language === "ts"
      ? ["node", "compare_types.mjs"]
      : ["python", "compare_types.py"];
    const { exports, breaks } = JSON.parse(
      await this.run(program, [script, mode, ...Object.values(modules).flat()]),
    );
    assert.ok(exports.length > 0);
    return {
      breaks,
      exports: exports.map((one: { pair: number }) => ({ ...one, module: Object.keys(modules)[one.pair] })),
    };
  }
}
