/** The recipes of docs/operate/deploy.md work as written. */
import assert from "node:assert/strict";
import { chmod, cp, mkdir, rm, writeFile } from "node:fs/promises";
import { hasNode } from "../../tools/test/nodes.ts";
import { hasOwnNetwork, inNetwork } from "../runtimes/deno/platform/own_network.ts";
import type { Env } from "../e2e/process/support/process.ts";
import { PgServer, whyNoPostgres } from "../support/postgres.ts";
import { ROOT } from "../support/runtime.ts";
import { runProgram } from "../support/within.ts";
import type { Job } from "./follow.ts";
import { buildImage, type Image } from "./image.ts";
import { isInstalled } from "./variables.ts";

const ignore = !hasNode() || whyNoPostgres !== null || !await isInstalled("helm") ||
  !await isInstalled("docker-compose") || !await hasOwnNetwork();

const RECIPES = [
  { recipe: "Docker container", store: "file", exposed: true },
  { recipe: "systemd", store: "file", exposed: false },
  { recipe: "Docker Compose with PostgreSQL", store: "postgres", exposed: true },
  { recipe: "Kubernetes with Helm", store: "postgres", exposed: true },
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

    for (const { recipe, store, exposed } of RECIPES) {
      await t.step(recipe, async () => {
        const cwd = await Deno.makeTempDir({ dir: folder });
        await mkdir(`${cwd}/etc/systemd/system`, { recursive: true });
        for (const name of ["ops", "compose.yaml", ".env.example"]) {
          await cp(ROOT + name, `${cwd}/${name}`, { recursive: true });
        }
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
    await t.step(
      "the image's command sets its defaults, and reports settings that cannot work there",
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
  const table: [line: string, env: Env, gets: string, reason: string][] = [
    ["pmail doctor", { PM_ENV: "", PM_HOST: "" }, "production 0.0.0.0 doctor", "empty counts as not set"],
    ["pylota-webhooks serve", { PM_ENV: "local" }, "local 0.0.0.0 serve", "a deliberate setting"],
  ];
  for (const [line, env, gets, reason] of table) {
    assert.equal((await run(line, env)).stdout.trim(), gets, reason);
  }
  const { stderr } = await run("pylota-webhooks serve", { PM_HOST: "127.0.0.1" });
  assert.match(stderr, /a published port does not reach the service/);
  const refused = await run("pylota-webhooks serve", { DENO_CERT: "/ca.pem" });
  assert.deepEqual([refused.code, refused.stdout], [1, ""]);
  assert.match(refused.stderr, /Set NODE_EXTRA_CA_CERTS instead/);
}
