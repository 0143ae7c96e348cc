/** Builds the code of the Go and Java guides, and gives it a database. */
import assert from "node:assert/strict";
import { delimiter } from "node:path";
import { Connection } from "../../../lib/postgres/connection.ts";
import { whyNoPostgres } from "../../support/postgres.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";
import {
  checkGo,
  needsToolchain,
  pinnedClasspath,
  runCommands,
  type Toolchain,
} from "../../support/toolchains.ts";
import { blocksOf, ROOT } from "../support/blocks.ts";

export const SPRING_BOOTS = [3, 4] as const;

/** The code block of a page that contains this text. */
export async function codeWith(page: string, text: string): Promise<string> {
  const block = (await blocksOf(page)).find(({ code }) => code.includes(text));
  assert.ok(block, `${page} has no code with ${text}`);
  return block.code;
}

/** Builds these files as a new module. @returns the command that runs it */
export async function buildGo(folder: string, files: Record<string, string>): Promise<[string]> {
  for (const [name, code] of Object.entries(files)) await Deno.writeTextFile(`${folder}/${name}`, code);
  await runCommands("go mod init shop; go mod tidy; go build", { cwd: folder });
  await checkGo(folder);
  return [`${folder}/shop`];
}

/** Compiles classes into one package, with the imports that their comments name for Boot 3. @returns the command that runs `Main` */
export async function buildSpring(
  folder: string,
  boot: number,
  classes: Record<string, string>,
): Promise<[string, ...string[]]> {
  for (const [name, code] of Object.entries(classes)) {
    const source = boot === 3 ? code.replace(/^import .*\/\/ Boot 3: (\S+)$/gm, "import $1;") : code;
    await Deno.writeTextFile(`${folder}/${name}.java`, `package shop;\n${source}`);
  }
  const CLASSPATH = [folder, pinnedClasspath(`spring-boot-${boot}`)].join(delimiter);
  await runCommands("javac -Xlint:deprecation -Werror -d . *.java", { cwd: folder, env: { CLASSPATH } });
  return ["java", "-XX:TieredStopAtLevel=1", "-cp", CLASSPATH, "shop.Main"];
}

export const needsPostgresAnd = (part: Toolchain, name: string): { name: string; ignore: boolean } =>
  whyNoPostgres === null ? needsToolchain(name, part) : { name: `${name} (${whyNoPostgres})`, ignore: true };

export interface Shop extends Disposable {
  url: string;
  connection: Connection;
  /** The outbox as `tenant owner data`, in order. */
  events(): Promise<string[]>;
}

/** A database with the examples' two open orders, and no outbox. */
export async function openShop(): Promise<Shop> {
  const url = (await sharedPostgres()).url(), connection = await Connection.open(url, postgresPorts);
  await connection.run(await Deno.readTextFile(`${ROOT}examples/postgres/shop.sql`));
  const events = "select concat_ws(' ', tenant, owner, data) as event from pylota.outbox order by place";
  return {
    url,
    connection,
    events: async () => (await connection.rows<{ event: string }>(events)).map(({ event }) => event),
    [Symbol.dispose]: () => connection.close(),
  };
}
