/**
 * The only file that imports `pg`. It configures a client in pipeline mode from the address alone: no `PG*` variable
 * and no `~/.pgpass` has any effect. The package's index is not imported, since it may load a native addon.
 */
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import type { EventEmitter } from "node:events";
import UntypedClient from "pg/lib/client.js";
import certificates from "pg/lib/crypto/cert-signatures.js";
import type { Address } from "./address.ts";

/** `Login` answers these instead of `pg`, which can neither require a method nor hash a password's raw bytes. */
const LOGIN_EVENTS = ["CleartextPassword", "MD5Password", "SASL", "SASLContinue", "SASLFinal"]
  .map((kind) => `authentication${kind}`);

export type Statement =
  /** The simple query protocol. Its rows are dropped. */
  | { kind: "simple"; text: string }
  /** Rows are objects with text values. With a name it is prepared at its first use. */
  | { kind: "text"; name: string | undefined; text: string; values: readonly unknown[] };

export interface PgEvents {
  /** An ErrorResponse, with its fields by the protocol's letters. */
  refused(fields: Record<string, string>): void;
  /** A ReadyForQuery: the login or the oldest statement has ended. */
  ready(): void;
  notified?: ((channel: string, payload: string) => void) | undefined;
  /** `pg` cannot continue with what the server sent. */
  failed(error: Error): void;
}

/** The part of `pg`'s API that is used here. The package ships no types. */
interface Wire extends EventEmitter {
  end(): void;
}
type Callback = (error: Error | null, result: { rows: unknown[] }) => void;
interface Client extends EventEmitter {
  connection: Wire;
  binary: boolean;
  processID: number | null;
  getStartupConf(): Record<string, string>;
  connect(callback: (error: Error | null) => void): void;
  query(query: object): void;
}
const Client = UntypedClient as unknown as {
  new (config: object): Client;
  Query: new (config: object) => object;
};

/** The algorithm's identifier, which stands before a signature of 67 bytes. `pg` has a hash for it, the server none. */
const ED25519 = Buffer.from("300506032b6570", "hex");

const AS_TEXT = { getTypeParser: () => (text: string) => text };

/** `pg` reads a setting from the environment unless it is given a truthy value. None of these reaches the server. */
const PLACEHOLDERS = {
  host: "unused",
  port: 5_432,
  password: "unused",
  binary: true,
  options: "unused",
  replication: "unused",
  application_name: "unused",
  client_encoding: "utf8",
  sslnegotiation: "postgres",
  ssl: false,
  connectionTimeoutMillis: 0,
};

export class PgClient {
  readonly #client: Client;
  #failed: (error: Error | null) => void = () => {};

  /** @param stream connected, and encrypted if it is to be */
  constructor({ user, database, applicationName }: Address, stream: EventEmitter) {
    this.#client = new Client({
      ...PLACEHOLDERS,
      stream,
      user,
      database,
      pipeline: true,
    });
    this.#client.binary = false; // `pg` decodes binary results as UTF-8, which destroys them
    this.#client.getStartupConf = () => ({ user, database, application_name: applicationName });
  }

  get backend(): number {
    return this.#client.processID ?? 0;
  }

  logIn({ refused, ready, notified, failed }: PgEvents): void {
    const client = this.#client;
    // `pg` also passes each ErrorResponse to a callback. It has an SQLSTATE, and was reported through `refused`.
    this.#failed = (error) => void (error && !("severity" in error) && failed(error));
    client.connection.on(
      "errorMessage",
      ({ message, code, hint }) => refused({ M: message, C: code, H: hint }),
    );
    client.on("error", this.#failed);
    client.on("notification", ({ channel, payload }) => notified?.(channel, payload));
    client.connect(this.#failed);
    for (const event of LOGIN_EVENTS) client.connection.removeAllListeners(event);
    // After `connect`, so that `pg`'s own listener has passed on the statement's rows.
    client.connection.on("readyForQuery", ready);
  }

  /** @param received is called before `ready`, unless the statement failed. */
  send(statement: Statement, received: (rows: unknown[]) => void): void {
    const callback: Callback = (error, result) => error ? this.#failed(error) : received(result.rows);
    this.#client.query(queryOf(statement, callback));
  }

  /** Tells the server that the session ends. `Client.end` would wait for every statement in the pipeline. */
  terminate(): void {
    this.#client.connection.end();
  }
}

/** A certificate's hash for channel binding (RFC 5929). Null: its signature algorithm names no hash, as Ed25519. */
export function endPointOf(certificate: Buffer): Buffer | null {
  if (certificate.subarray(-74, -67).equals(ED25519)) return null;
  try {
    const name: string = certificates.signatureAlgorithmHashFromCertificate(certificate, 0);
    const hash = name === "MD5" || name === "SHA-1" ? "sha256" : name.replace("SHA-", "SHA").toLowerCase();
    return createHash(hash).update(certificate).digest();
  } catch {
    return null;
  }
}

function queryOf(statement: Statement, callback: Callback): object {
  switch (statement.kind) {
    case "simple":
      return new Client.Query({ text: statement.text, types: AS_TEXT, callback });
    case "text": {
      const { name, text, values } = statement, query = { name, text, values, callback };
      return new Client.Query({ ...query, queryMode: "extended", types: AS_TEXT });
    }
  }
}
