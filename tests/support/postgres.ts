/**
 * A PostgreSQL server on a free port of this machine. Most tests take that of `shared_postgres.ts`; one that reconfigures
 * the server starts its own.
 * The binaries are those in the folder `PG_BIN`,
 * else Debian's, or those on the PATH. As root the server runs as another user, for it refuses to run as root.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync } from "node:fs";
import { chmod, chown, mkdtemp, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { eventually, runProgram, within } from "./within.ts";
import { reservePort } from "./free_port.ts";
import { createDataFolder } from "./postgres_template.ts";

const SUPERUSER = "pylota";
const INITDB_ARGS = ["-U", SUPERUSER, "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync"];
/** The user "nobody". */
const NOBODY = 65_534;

export interface PgOptions {
  /** Lines for `postgresql.conf`. */
  settings?: Record<string, string>;
  /** Added to the server's environment. */
  env?: Record<string, string>;
}

function binaries(): string | null {
  const debian = "/usr/lib/postgresql";
  const folders = [
    process.env.PG_BIN ?? "",
    ...(existsSync(debian) ? readdirSync(debian) : []).map((name) => `${debian}/${name}/bin`).sort()
      .reverse(),
    ...(process.env.PATH ?? "").split(":"),
  ];
  return folders.find((folder) => existsSync(`${folder}/initdb`) && existsSync(`${folder}/postgres`)) ?? null;
}

const BINARIES = binaries();

/** Why no server can run here, or null. Tests that need one are left out then, and say so. */
export const whyNoPostgres: string | null = BINARIES === null
  ? "PostgreSQL is missing: apt-get install postgresql"
  : null;

/** The client of the same installation. */
export const PSQL: string = join(BINARIES ?? "", "psql");

/** Whom servers run as. */
export const ids = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {};

export class PgServer implements AsyncDisposable {
  #process: ChildProcess | null = null;
  #log = "";
  readonly #janitor: ChildProcess;

  private constructor(readonly folder: string, readonly port: number, readonly options: PgOptions) {
    this.#janitor = startJanitor(folder);
  }

  /** Makes a server and starts it. `await using` removes it. */
  static async start(options: PgOptions = {}): Promise<PgServer> {
    const folder = await makeFolder();
    await createDataFolder(join(folder, "data"), join(BINARIES!, "initdb"), INITDB_ARGS, ids);
    const server = new PgServer(folder, await reservePort(), options);
    await server.go();
    return server;
  }

  /** @param as who logs in. He must be made first. */
  url(database = "postgres", as = SUPERUSER): string {
    return `postgres://${as}@127.0.0.1:${this.port}/${database}`;
  }

  /** Starts it, also again after `stop` or `crash`. It comes back with what was committed. */
  async go(): Promise<void> {
    const settings = {
      fsync: "off", // what is written outlives a crash of the server all the same
      shared_buffers: "64MB",
      unix_socket_directories: "",
      ...this.options.settings,
    };
    this.#log = "";
    const child = spawn(join(BINARIES!, "postgres"), [
      ...["-D", join(this.folder, "data"), "-h", "127.0.0.1", "-p", `${this.port}`],
      ...Object.entries(settings).flatMap(([name, value]) => ["-c", `${name}=${value}`]),
    ], {
      ...ids,
      cwd: "/",
      env: { ...process.env, ...this.options.env, LC_ALL: "C" },
      stdio: ["ignore", "ignore", "pipe"],
    });
    this.#process = child;
    let ended = false;
    child.stderr.setEncoding("utf8").on("data", (text) => this.#log += text).on("end", () => ended = true);
    await eventually("PostgreSQL takes connections", () => {
      if (ended) throw new Error(`PostgreSQL ended: ${this.#log}`);
      return /ready to accept (read[- ]only )?connections/.test(this.#log);
    });
  }

  /** Another server, which follows this one until it is promoted. */
  async standby(options: PgOptions = {}): Promise<PgServer> {
    const folder = await makeFolder();
    const copied = await runProgram(join(BINARIES!, "pg_basebackup"), [
      ...["-D", join(folder, "data"), "-d", this.url(), "-X", "stream", "--checkpoint=fast"],
      ...["--write-recovery-conf", "--no-sync"],
    ], { ...ids, cwd: "/" });
    if (copied.code !== 0) throw new Error(`pg_basebackup: ${copied.stderr}`);
    const server = new PgServer(folder, await reservePort(), options);
    await server.go();
    return server;
  }

  /** Stops this server for good, and moves its data to a new cluster with `pg_upgrade`. */
  async upgrade({ isSamePort = false } = {}): Promise<PgServer> {
    const folder = await makeFolder(), port = await reservePort();
    // Servers from the template share their system identifier, which a real upgrade changes.
    await runProgram(join(BINARIES!, "initdb"), [...INITDB_ARGS, join(folder, "data")], { ...ids, cwd: "/" });
    const server = new PgServer(folder, isSamePort ? this.port : port, this.options);
    await this.stop();
    const { code, stdout } = await runProgram(join(BINARIES!, "pg_upgrade"), [
      ...["--old-bindir", BINARIES!, "--username", SUPERUSER, "--no-sync", "--link"],
      ...["--old-datadir", join(this.folder, "data"), "--old-port", `${port}`],
      ...["--new-datadir", join(folder, "data"), "--new-port", `${port}`],
    ], { ...ids, cwd: folder });
    if (code !== 0) throw new Error(`pg_upgrade: ${stdout}`);
    await server.go();
    return server;
  }

  /** Makes a standby take writes. */
  async promote(): Promise<void> {
    const done = await runProgram(join(BINARIES!, "pg_ctl"), [
      "promote",
      "-w",
      "-D",
      join(this.folder, "data"),
    ], {
      ...ids,
      cwd: "/",
    });
    if (done.code !== 0) throw new Error(`pg_ctl promote: ${done.stderr}`);
  }

  /** Ends it: every session is cut off. `immediate` is a crash: nothing is written any more. */
  async stop(how: "fast" | "immediate" = "fast"): Promise<void> {
    const child = this.#process;
    if (child === null) return;
    this.#process = null;
    const exit = exited(child); // on Deno, `kill` sets `signalCode` at once
    child.kill(how === "fast" ? "SIGINT" : "SIGQUIT");
    await within("PostgreSQL ends", exit);
  }

  /** From the next start on it has TLS. Both are PEM. */
  async useCertificate(certificate: string, key: string): Promise<void> {
    for (const [name, text] of [["server.crt", certificate], ["server.key", key]] as const) {
      const path = join(this.folder, "data", name);
      await writeFile(path, text, { mode: 0o600 });
      if (ids.uid !== undefined) await chown(path, ids.uid, ids.gid);
    }
    this.options.settings = { ...this.options.settings, ssl: "on" };
  }

  get running(): boolean {
    return this.#process !== null;
  }

  /** What it logged since it was started. */
  get log(): string {
    return this.#log;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop("immediate");
    this.#janitor.ref();
    this.#janitor.stdin!.end();
    await within("its folder is removed", exited(this.#janitor));
  }
}

/**
 * A process that stops the server, if it still runs, and removes its folder once its input is closed. The system
 * closes that, too, when the test's process is killed or an uncaught error ends the test file.
 */
function startJanitor(folder: string): ChildProcess {
  const script = 'read _; "$0" stop -m immediate -D "$1/data"; rm -rf "$1"';
  const janitor = spawn("sh", ["-c", script, join(BINARIES!, "pg_ctl"), folder], {
    ...ids,
    cwd: "/",
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  janitor.unref();
  return janitor;
}

async function exited(child: ChildProcess): Promise<void> {
  if (child.exitCode === null && child.signalCode === null) await once(child, "exit");
}

async function makeFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "pg-"));
  if (ids.uid !== undefined) await chown(folder, ids.uid, ids.gid);
  await chmod(folder, 0o700);
  return folder;
}
