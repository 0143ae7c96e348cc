/** PgBouncer in front of a test's server. */
import { eventually, within } from "./within.ts";
import { ids, type PgServer } from "./postgres.ts";
import { freePort } from "./free_port.ts";

/** `PGBOUNCER_BIN` names another one, such as a release that tracks prepared statements. */
const BINARY = [
  Deno.env.get("PGBOUNCER_BIN") ?? "",
  "/usr/sbin/pgbouncer",
  "/usr/bin/pgbouncer",
  "/opt/homebrew/bin/pgbouncer",
].find((path) => {
  try {
    return Deno.statSync(path).isFile;
  } catch {
    return false;
  }
});

/** Why none can run here, or null. */
export const whyNoPgBouncer: string | null = BINARY === undefined
  ? "PgBouncer is missing: apt-get install pgbouncer"
  : null;

export interface PgBouncerOptions {
  /** By default `transaction`, which gives each transaction another session. */
  poolMode?: "session" | "transaction";
  /** Clients must send it. `url` does not have it. */
  password?: string;
  /** The only database that it knows. By default it passes on every name. */
  database?: string;
  /** How long a statement waits for a server. */
  queryWaitSeconds?: number;
  /** Server sessions for each user and database. With 1, every client gets the same session. */
  poolSize?: number;
}

export class PgBouncer implements AsyncDisposable {
  private constructor(readonly folder: string, readonly child: Deno.ChildProcess, readonly url: string) {}

  static async start(
    server: Pick<PgServer, "port" | "url">,
    options: PgBouncerOptions = {},
  ): Promise<PgBouncer> {
    const { poolMode = "transaction", password = "", database = "*", queryWaitSeconds = 120 } = options;
    const folder = await Deno.makeTempDir({ prefix: "pgbouncer-" }), port = freePort();
    const user = new URL(server.url()).username;
    await Deno.writeTextFile(`${folder}/users`, `"${user}" "${password}"\n`);
    await Deno.writeTextFile(
      `${folder}/ini`,
      `[databases]
${database} = host=127.0.0.1 port=${server.port}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir =
auth_type = ${password === "" ? "trust" : "scram-sha-256"}
auth_file = ${folder}/users
pool_mode = ${poolMode}
default_pool_size = ${options.poolSize ?? 20}
server_login_retry = 1
query_wait_timeout = ${queryWaitSeconds}
`,
    );
    await Deno.chmod(folder, 0o755);
    const child = new Deno.Command(BINARY!, {
      args: ["-q", `${folder}/ini`],
      ...ids,
      cwd: "/",
      stdin: "null",
      stdout: "null",
      stderr: "null",
    }).spawn();
    await eventually("PgBouncer takes connections", async () => {
      const connection = await Deno.connect({ hostname: "127.0.0.1", port }).catch(() => null);
      connection?.close();
      return connection !== null;
    });
    return new PgBouncer(folder, child, server.url().replace(`:${server.port}`, `:${port}`));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.child.kill("SIGKILL");
    await within("PgBouncer ends", this.child.status);
    await Deno.remove(this.folder, { recursive: true });
  }
}
