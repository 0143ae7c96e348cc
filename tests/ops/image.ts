/**
 * Runs the steps of ops/Containerfile without a container engine. Each stage is a folder, and the image's absolute
 * paths are moved into it. The machine stands in for the base image, so `apt-get`, users and owners are left out.
 */
import assert from "node:assert/strict";
import { cp, mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import process from "node:process";
import { requireNode } from "../../tools/test/nodes.ts";
import type { Env } from "../e2e/process/support/process.ts";
import { ROOT } from "../support/runtime.ts";
import { BUILD_PATIENCE_MS, runProgram } from "../support/within.ts";

export interface Image {
  /** The folder that is its `/`. */
  root: string;
  workdir: string;
  /** With a `PATH` that has its commands and Node. */
  env: Env;
  user: string;
  entrypoint: string[];
  cmd: string[];
  healthCheck: string[];
  /** The folder in which `npm pack` ran. */
  source: string;
}

/** Moves the image's paths into `root`. */
const movedInto = (root: string, text: string): string =>
  text.replace(/(?<![\w.}/])\/(src|app|data|usr\/local\/bin)\b/g, (path) => root + path);

/** The package's `prepare` fetches Deno with `npx`. This one takes the Deno of the tests. */
const NPX = `#!/bin/sh\nshift 3\nexec "${Deno.execPath()}" "$@"\n`;

export async function buildImage(folder: string): Promise<Image> {
  await mkdir(join(folder, "tools"), { recursive: true });
  await writeFile(join(folder, "tools/npx"), NPX, { mode: 0o755 });
  const nodePath = `${dirname(requireNode().path)}:/usr/bin:/bin`;
  const text = await readFile(join(ROOT, "ops/Containerfile"), "utf8");
  const image = { env: {}, source: join(folder, "build/src") } as Image;
  for (const [, name, argument] of text.replaceAll("\\\n", "").matchAll(/^([A-Z]+) (.*)$/gm)) {
    const rest = movedInto(image.root, argument!), words = rest.split(/\s+/);
    const array = (): string[] => JSON.parse(rest.slice(rest.indexOf("[")));
    if (name === "FROM") {
      image.root = image.workdir = join(folder, words[2] ?? "image");
      await mkdir(join(image.root, "usr/local/bin"), { recursive: true });
    } else if (name === "WORKDIR") await mkdir(image.workdir = rest, { recursive: true });
    else if (name === "COPY") await copy(argument!.split(" "), image, folder);
    else if (name === "RUN" && !rest.startsWith("apt-get")) {
      const env = {
        PATH: `${folder}/tools:${nodePath}:${process.env.PATH}`,
        npm_config_update_notifier: "false",
      };
      const script = rest.replace(/ --(owner|group) \d+/g, "");
      const { code, stderr } = await runProgram("sh", ["-c", script], {
        cwd: image.workdir,
        env,
        patienceMs: BUILD_PATIENCE_MS,
      });
      assert.equal(code, 0, `${script}\n${stderr}`);
    } else if (name === "ENV") {
      Object.assign(
        image.env,
        Object.fromEntries(words.map((word) => word.split("="))),
      );
    } else if (name === "USER") image.user = rest;
    else if (name === "ENTRYPOINT") image.entrypoint = array();
    else if (name === "CMD") image.cmd = array();
    else if (name === "HEALTHCHECK") image.healthCheck = array();
  }
  image.env.PATH = `${image.root}/usr/local/bin:${nodePath}`;
  return image;
}

async function copy(words: string[], { root, workdir }: Image, folder: string): Promise<void> {
  const stage = /^--from=(.+)/.exec(words[0]!)?.[1], [from, to] = words.slice(-2) as [string, string];
  const options = { recursive: true, verbatimSymlinks: true };
  if (stage !== undefined) return await cp(join(folder, stage, from), root + to, options);
  const context = [...(await readFile(join(ROOT, ".dockerignore"), "utf8")).matchAll(/^!(.+)$/gm)].map((m) =>
    m[1]!
  );
  if (from === ".") {
    for (const name of context) await cp(join(ROOT, name), join(workdir, name), options);
    return;
  }
  assert.ok(context.includes(from.split("/")[0]!), `.dockerignore keeps ${from} from the builder`);
  await writeFile(root + to, movedInto(root, await readFile(join(ROOT, from), "utf8")));
}
