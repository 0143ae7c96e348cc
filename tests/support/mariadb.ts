/** A MariaDB server of Debian's packages, on 127.0.0.1 and in a folder of its own. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { Process, spawnUnread } from "../e2e/process/support/process.ts";
import { freePort } from "./free_port.ts";
import { runProgram } from "./within.ts";

const SERVER = "/usr/sbin/mariadbd";

export const whyNoMariaDb: string | null = existsSync(SERVER)
  ? null
  : "MariaDB needed: apt-get install mariadb-server-core";

export interface MariaDb extends AsyncDisposable {
  url(database: string): string;
}

export async function startMariaDb(databases: readonly string[]): Promise<MariaDb> {
  await using stack = new AsyncDisposableStack();
  const folder = await Deno.makeTempDir({ prefix: "mariadb-" }), port = freePort();
  stack.defer(() => Deno.remove(folder, { recursive: true }));
  const options = ["--no-defaults", `--datadir=${folder}/data`, "--innodb-log-file-size=8M"];
  if (Deno.uid() === 0) options.push("--user=root");
  const installed = await runProgram("mariadb-install-db", [...options, "--skip-test-db"]);
  assert.equal(installed.code, 0, installed.stdout + installed.stderr);
  const setUp = [
    "create user shop@'127.0.0.1' identified by 'p@ss';",
    ...databases.flatMap((
      name,
    ) => [`create database ${name};`, `grant all on ${name}.* to shop@'127.0.0.1';`]),
  ];
  await Deno.writeTextFile(`${folder}/init.sql`, setUp.join("\n") + "\n");
  const server = stack.use(
    new Process(spawnUnread([
      SERVER,
      ...options,
      ...["--bind-address=127.0.0.1", `--port=${port}`, `--socket=${folder}/socket`, "--skip-name-resolve"],
      ...[`--init-file=${folder}/init.sql`, "--innodb-flush-log-at-trx-commit=0"],
    ], {})),
  );
  await server.says(/ready for connections/);
  const owned = stack.move();
  return {
    url: (database) => `mysql://shop:p%40ss@127.0.0.1:${port}/${database}`,
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
