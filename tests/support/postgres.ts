/**
 * A PostgreSQL server on a free port of this machine. Most tests take that of `shared_postgres.ts`; one that reconfigures
 * the server starts its own.
 * The binaries are those in the folder `PG_BIN`,
 * else Debian's, or those on the PATH. As root the server runs as another user, for it refuses to run as root.
 */
import { join } from "node:path";
import { eventually, runProgram, within } from "./within.ts";
import { freePort } from "./free_port.ts";

const SUPERUSER = "pylota";
/** The user "nobody". */
const NOBODY = 65_534;

export interface PgOptions {
  /** Lines for `postgresql.conf`. */
  settings?: Record<string, string>;
}

function binaries(): string | null {
  const folders = [
    Deno.env.get("PG_BIN") ?? "",
    ...(() => {
      try {
        return Array.from(
          Deno.readDirSync("/usr/lib/postgresql"),
          ({ name }) => `/usr/lib/postgresql/${name}/bin`,
        );
      } catch {
        return [];
      }
    })().sort().reverse(),
    ...(Deno.env.get("PATH") ?? "").split(":"),
  ];
  return folders.find((folder) => {
    try {
      return Deno.statSync(`${folder}/initdb`).isFile && Deno.statSync(`${folder}/postgres`).isFile;
    } catch {
      return false;
    }
  }) ?? null;
}

const BINARIES = binaries();

/** Why no server can run here, or null. Tests that need one are left out then, and say so. */
export const whyNoPostgres: string | null = BINARIES === null
  ? "PostgreSQL is missing: apt-get install postgresql"
  : null;

/** Whom servers run as. */
export const ids = Deno.uid() === 0 ? { uid: NOBODY, gid: NOBODY } : {};

export class PgServer implements AsyncDisposable {
  #process: Deno.ChildProcess | null = null;
  #log = "";
  readonly #janitor: Deno.ChildProcess;

  private constructor(readonly folder: string, readonly port: number, readonly options: PgOptions) {
    this.#janitor = startJanitor(folder);
  }

  /** Makes a server and starts it. `await using` removes it. */
  static async start(options: PgOptions = {}): Promise<PgServer> {
    const folder = await makeFolder();
    const made = await runProgram(join(BINARIES!, "initdb"), [
      ...[
        "-D",
        join(folder, "data"),
        "-U",
        SUPERUSER,
        "-A",
        "trust",
        "-E",
        "UTF8",
        "--no-locale",
        "--no-sync",
      ],
    ], { ...ids, cwd: "/" });
    if (made.code !== 0) throw new Error(`initdb: ${made.stderr}`);
    const server = new PgServer(folder, freePort(), options);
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
    const child = new Deno.Command(join(BINARIES!, "postgres"), {
      args: [
        ...["-D", join(this.folder, "data"), "-h", "127.0.0.1", "-p", `${this.port}`],
        ...Object.entries(settings).flatMap(([name, value]) => ["-c", `${name}=${value}`]),
      ],
      ...ids,
      cwd: "/",
      env: { LC_ALL: "C" },
      stdin: "null",
      stdout: "null",
      stderr: "piped",
    }).spawn();
    this.#process = child;
    const reading = (async () => {
      for await (const text of child.stderr.pipeThrough(new TextDecoderStream())) this.#log += text;
    })();
    let ended = false;
    reading.then(() => ended = true);
    await eventually("PostgreSQL takes connections", () => {
      if (ended) throw new Error(`PostgreSQL ended: ${this.#log}`);
      return /ready to accept (read-only )?connections/.test(this.#log);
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
    const server = new PgServer(folder, freePort(), options);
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
    child.kill(how === "fast" ? "SIGINT" : "SIGQUIT");
    await within("PostgreSQL ends", child.status);
  }

  /** From the next start on it has TLS. Both are PEM. */
  async useCertificate(certificate: string, key: string): Promise<void> {
    for (const [name, text] of [["server.crt", certificate], ["server.key", key]] as const) {
      const path = join(this.folder, "data", name);
      await Deno.writeTextFile(path, text, { mode: 0o600 });
      if (ids.uid !== undefined) await Deno.chown(path, ids.uid, ids.gid);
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
    await this.#janitor.stdin.close();
    await within("its folder is removed", this.#janitor.status);
  }
}

/**
 * A process that stops the server, if it still runs, and removes its folder once its input is closed. The system
 * closes that, too, when the test's process is killed or an uncaught error ends the test file.
 */
function startJanitor(folder: string): Deno.ChildProcess {
  const script = 'read _; "$0" stop -m immediate -D "$1/data"; rm -rf "$1"';
  const janitor = new Deno.Command("sh", {
    args: ["-c", script, join(BINARIES!, "pg_ctl"), folder],
    ...ids,
    cwd: "/",
    detached: true,
    stdin: "piped",
    stdout: "null",
    stderr: "null",
  }).spawn();
  janitor.unref();
  return janitor;
}

async function makeFolder(): Promise<string> {
  const folder = await Deno.makeTempDir({ prefix: "pg-" });
  if (ids.uid !== undefined) await Deno.chown(folder, ids.uid, ids.gid);
  await Deno.chmod(folder, 0o700);
  return folder;
}
