/**
 * The port to a host's TCP, Unix and TLS sockets, as the PostgreSQL client needs them. A fault of the network is an
 * error with the system's `code`: `ECONNREFUSED`, `ENOENT`, `ETIMEDOUT`.
 */

export interface Socket {
  /** @returns how many bytes came; null: the other side has closed it. */
  read(into: Uint8Array): Promise<number | null>;
  /** @returns how many of the bytes it took. */
  write(bytes: Uint8Array): Promise<number>;
  /** What waits fails. A second call may throw. */
  close(): void;
}

export interface TlsSocket extends Socket {
  /** Rejects when the certificate is not trusted. */
  handshake(): Promise<unknown>;
}

export interface TlsOptions {
  hostname: string;
  /** False: the certificate may name another host. */
  verifyHostname: boolean;
  /** PEM of authorities to trust beside the system's. */
  caCerts: string[];
}

export interface Sockets {
  /** With keep-alive, and without Nagle's delay. `signal` aborts the attempt, not a socket that is connected. */
  connectTcp(host: string, port: number, signal?: AbortSignal): Promise<Socket>;
  connectUnix(path: string): Promise<Socket>;
  /** Upgrades a socket of `connectTcp`, which is not used any more then. */
  startTls(socket: Socket, options: TlsOptions): Promise<TlsSocket>;
  /** The PEM text in the file that a URL names as `sslrootcert`. */
  readCertificate(path: string): Promise<string>;
}
