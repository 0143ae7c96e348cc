/** The recipes of docs/operate/deploy.md work as written, also with the `.env.example` of 0.4.0. */
import assert from "node:assert/strict";
import { chmod, cp, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { hasNode } from "../../tools/test/nodes.ts";
import { hasOwnNetwork, inNetwork } from "../runtimes/deno/platform/own_network.ts";
import type { Env } from "../e2e/process/support/process.ts";
import { PgServer, whyNoPostgres } from "../support/postgres.ts";
import { ROOT } from "../support/runtime.ts";
import { sampled } from "../support/sizes.ts";
import { runProgram } from "../support/within.ts";
import type { Job } from "./follow.ts";
import { buildImage, type Image } from "./image.ts";
import { isInstalled } from "./variables.ts";

const ignore = !hasNode() || whyNoPostgres !== null || !await isInstalled("helm") ||
  !await isInstalled("docker-compose") || !await hasOwnNetwork();

const RELEASED_EXAMPLE = `${ROOT}tests/ops/env_0.4.0.example`;
const RECIPES = [
  { recipe: "Docker container", store: "file", exposed: true, released: true },
  { recipe: "systemd", store: "file", exposed: false, released: true },
  { recipe: "Docker Compose with PostgreSQL", store: "postgres", exposed: true, released: true },
  { recipe: "Kubernetes with Helm", store: "postgres", exposed: true, released: false }, // kubectl refuses its empty lines
];

Deno.test(
  "recipes: the image's steps run, and each recipe leads to a verified delivery",
  { ignore },
  async (t) => {
    const folder = await Deno.makeTempDir({ prefix: "pm-recipes-" });
    await using stack = new AsyncDisposableStack();
    stack.defer(() => rm(folder, { recursive: true }));
    await chmod(folder, 0o777); // for PostgreSQL's socket
    const server = stack.use(await PgServer.start({ settings: { unix_socket_directories: folder } }));
    const image = await buildImage(folder);
    const examples = {
      current: await readFile(`${ROOT}.env.example`, "utf8"),
      released: await readFile(RELEASED_EXAMPLE, "utf8"),
    };
    assert.match(examples.released, /^PM_ENV=local$/m);

    for (const [i, { recipe, store, exposed, released }] of RECIPES.entries()) {
      const hasBoth = released && sampled(i === 0, true);
      for (const example of hasBoth ? ["current", "released"] as const : ["current"] as const) {
        await t.step(`${recipe}, with the ${example} .env.example`, async () => {
          const cwd = await Deno.makeTempDir({ dir: folder });
          await mkdir(`${cwd}/etc/systemd/system`, { recursive: true });
          for (const name of ["ops", "compose.yaml"]) {
            await cp(ROOT + name, `${cwd}/${name}`, { recursive: true });
          }
          await writeFile(`${cwd}/.env.example`, examples[example]);
          const job: Job = { recipe, image, cwd, postgres: `${folder}/.s.PGSQL.${server.port}` };
          const ran = await inNetwork(
            Deno.execPath(),
            "run",
            "--allow-all",
            "tests/ops/follow.ts",
            JSON.stringify(job),
          );
          assert.equal(ran.code, 0, ran.stdout + ran.stderr);
          assert.deepEqual(JSON.parse(ran.stdout), {
            env: "production",
            store,
            exposed,
            file: store === "file",
            code: 0,
          });
        });
      }
    }
    await t.step(
      "the image's command takes the settings and commands of earlier images",
      () => checkCommand(image),
    );
  },
);

/** Replaces the installed package with a script that prints what it gets. */
async function checkCommand({ root, workdir, env, user }: Image): Promise<void> {
  assert.equal(user, "1993:1993", "the owner of existing volumes");
  await rm(`${root}/app/bin/pylota-webhooks`);
  await writeFile(`${root}/app/bin/pylota-webhooks`, '#!/bin/sh\necho "$PM_ENV $PM_HOST $*"', {
    mode: 0o755,
  });
  const run = (line: string, more: Env = {}) =>
    runProgram("env", line.split(" "), { cwd: workdir, env: { ...env, ...more }, clearEnv: true });
  const old = { PM_ENV: "local", PM_HOST: "127.0.0.1", PM_ALLOWED_TARGETS: "127.0.0.1:9000" };
  const table: [line: string, env: Env, gets: string, reason: string][] = [
    ["pylota-webhooks deno task start", {}, "production 0.0.0.0 serve", "the old CMD"],
    ["deno task pmail keys list", {}, "production 0.0.0.0 keys list", "the old way to run a command"],
    ["pmail doctor", { PM_ENV: "", PM_HOST: "" }, "production 0.0.0.0 doctor", "empty counts as not set"],
    ["pylota-webhooks serve", { PM_ENV: "local" }, "local 0.0.0.0 serve", "a deliberate setting"],
  ];
  for (const [line, env, gets, reason] of table) {
    assert.equal((await run(line, env)).stdout.trim(), gets, reason);
  }
  await writeFile(`${root}/data/pm.db.secrets.json`, "{}");
  const { stdout, stderr } = await run("pylota-webhooks serve", old);
  assert.equal(stdout.trim(), "local 127.0.0.1 serve", "a development volume keeps its settings");
  assert.match(stderr, /a published port does not reach the service/);
}
