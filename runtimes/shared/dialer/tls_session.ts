/**
 * TLS session resumption for one pool. A pool has one origin, one address and one `TlsIdentity`, so a session never
 * crosses client certificates or trust settings. The runtimes emit a session only after they have verified the server.
 *
 * Deno keeps the real sessions itself, and resumes one only under the verifier that began it. It creates a new
 * verifier for each connection with `ca` or a key, so those never resume.
 */
import { Buffer } from "node:buffer";
import type { TLSSocket } from "node:tls";
import { classifyCode } from "../../../lib/http/outcome.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { Connector } from "./open_socket.ts";
import { unpooled } from "./unpooled.ts";

/** A resumed handshake checks no certificate and brings a new ticket. So age counts from the last full handshake. */
export const MAX_SESSION_AGE_MS = 60 * MINUTE_MS;
/** A session holds the server's certificate and ticket, whose sizes the server chooses. Most take 2 KB. */
const MAX_SESSION_BYTES = 8_192;

export class TlsSession {
  #latest: { bytes: Buffer; verifiedAt: number } | null = null;

  /** @param clock monotonic ms */
  constructor(readonly clock: () => number) {}

  /** Gives `create` the session to offer, if there is one, and keeps the next session that its socket receives. */
  resume(create: (session: Buffer | undefined) => TLSSocket): TLSSocket {
    const now = this.clock();
    if (this.#latest !== null && now - this.#latest.verifiedAt >= MAX_SESSION_AGE_MS) this.#latest = null;
    const offeredAt = this.#latest?.verifiedAt ?? now, socket = create(this.#latest?.bytes);
    return socket.on("session", (bytes: Buffer) => {
      const verifiedAt = socket.isSessionReused() ? offeredAt : now;
      this.#latest = bytes.length > MAX_SESSION_BYTES
        ? null
        : { bytes: unpooled(() => Buffer.from(bytes)), verifiedAt };
    });
  }

  /** Some servers abort a handshake that offers a session. The connection is then made once more without it (D4). */
  withFullHandshakeFallback(connect: Connector): Connector {
    return (target, done, told) => {
      if (this.#latest === null) return connect(target, done, told);
      let hasTcp = false;
      connect(target, (...result) => {
        const error: Error & { code?: unknown } | null = result[0];
        if (error === null || !hasTcp) return done(...result);
        this.#latest = null;
        if (classifyCode(String(error.code)) === "timeout") done(...result);
        else connect(target, done, told);
      }, (step) => {
        hasTcp ||= step === "tcp";
        told?.(step);
      });
    };
  }
}
