/** A server with TLS, a Unix socket and a role for each way to log in, and its standby without TLS. */
import { chown, copyFile, mkdir, writeFile } from "node:fs/promises";
import { Connection } from "../../../../lib/postgres/connection.ts";
import { reservePort } from "../../../support/free_port.ts";
import { ids, PgServer } from "../../../support/postgres.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { eventually } from "../../../support/within.ts";
import { PASSWORDS } from "./cases.ts";
import { createCertificates } from "./certificates.ts";

const HBA = `
host all pylota,reader 127.0.0.1/32 trust
host replication pylota 127.0.0.1/32 trust
host all clear 127.0.0.1/32 password
host all hashed 127.0.0.1/32 md5
hostssl all certified 127.0.0.1/32 cert
hostssl all plain_only 127.0.0.1/32 reject
hostnossl all tls_only 127.0.0.1/32 reject
host all all 127.0.0.1/32 scram-sha-256
local all all scram-sha-256
`;

/** `latin1` has the verifier of the bytes "caf\xe9", which a UTF-8 database cannot take as a password. */
const ROLES = `
  create role app login superuser password 'hunter2'; create role tls_only login password 'hunter2';
  create role clear login password 'hunter2'; create role certified login;
  create role plain_only login password 'hunter2';
  create role reader login; alter role reader set default_transaction_read_only = on;
  create role latin1 login password
    'SCRAM-SHA-256$4096:bGF0aW4xLXNhbHQ=$pJJbHIOyAaHWARUtMgqO2txRMxciDJSVjfhx45ifb74=:gJDQVjNJVEYbPKJthGa7keRW4VvM2Ati0FSLxcdskRw=';
  ${Object.entries(PASSWORDS).map(([role, text]) => `create role ${role} login password '${text}';`).join("")}
  set password_encryption = md5; create role hashed login password 'hunter2'`;

export class Cluster implements AsyncDisposable {
  readonly files: string;
  #standby: PgServer | null = null;

  private constructor(readonly server: PgServer, readonly closedPort: number) {
    this.files = `${server.folder}/files`;
  }

  static async start(
    { standby, certificates }: { standby: boolean; certificates?: string[] },
  ): Promise<Cluster> {
    const server = await PgServer.start(), cluster = new Cluster(server, await reservePort());
    await mkdir(cluster.files);
    await createCertificates(cluster.files, certificates);
    await cluster.run(ROLES);
    await server.stop();
    await writeFile(`${server.folder}/data/pg_hba.conf`, HBA);
    server.options.settings = { unix_socket_directories: server.folder };
    await server.go();
    if (standby) cluster.#standby = await server.standby();
    await cluster.useCertificate("ordinary");
    return cluster;
  }

  /** @param pattern as in `cases.ts` */
  url(pattern: string): string {
    const { server: { port, folder }, files, closedPort } = this;
    const places: Record<string, string> = {
      DB: `127.0.0.1:${port}`,
      STANDBY: `127.0.0.1:${this.#standby?.port}`,
      CLOSED: `127.0.0.1:${closedPort}`,
      REMOTE: `db.example.com:${port}`,
      PORT: `${port}`,
      SOCKETS: folder,
      ENCODED_SOCKETS: encodeURIComponent(folder),
      FILES: files,
    };
    return `postgres://${pattern.replace(/\b[A-Z_]{2,}\b/g, (word) => places[word] ?? word)}`;
  }

  async run(...statements: string[]): Promise<void> {
    const admin = await Connection.open(this.server.url(), postgresPorts);
    try {
      for (const statement of statements) await admin.run(statement);
    } finally {
      admin.close();
    }
  }

  /** Resolves once new connections get it. */
  async useCertificate(name: string): Promise<void> {
    for (const file of [`${name}.crt`, `${name}.key`, "root.crt"]) {
      const copy = `${this.server.folder}/data/${file}`;
      await copyFile(`${this.files}/${file}`, copy);
      if (ids.uid !== undefined) await chown(copy, ids.uid, ids.gid);
    }
    const settings = {
      ssl: "on",
      ssl_cert_file: `${name}.crt`,
      ssl_key_file: `${name}.key`,
      ssl_ca_file: "root.crt",
    };
    const changes = Object.entries(settings).map(([setting, value]) =>
      `alter system set ${setting} = '${value}'`
    );
    await this.run(...changes, "select pg_reload_conf()");
    const failsUntilLoaded = `select 1 / (current_setting('ssl_cert_file') = '${name}.crt')::int`;
    await eventually(
      "the certificate is loaded",
      () => this.run(failsUntilLoaded).then(() => true, () => false),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#standby?.[Symbol.asyncDispose]();
    await this.server[Symbol.asyncDispose]();
  }
}
