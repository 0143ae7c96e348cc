/** TLS by `node:tls` on a connection of Deno's, with the checks that Deno's version of that module lacks. */
import { Buffer } from "node:buffer";
import { X509Certificate } from "node:crypto";
import { Duplex } from "node:stream";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import {
  closeQuietly,
  HandshakeRetry,
  type Socket,
  type TlsOptions,
  type TlsSocket,
} from "../../../lib/postgres/sockets.ts";
import { realNow } from "../../../lib/runtime/ports.ts";
import { startNodeTls } from "../../shared/sockets/node_tls.ts";
import { verifyChain } from "./chain.ts";
import { isVersion3 } from "../../../lib/x509/der.ts";
import { provesKey } from "./key_proof.ts";

const READ_BYTES = 65_536;
/** Of each direction. A handshake has a few thousand. */
const MAX_RECORDED_BYTES = 32_768;
const OLD_FORMAT =
  "The server's certificate has the old format X.509 v1, which Deno can check only over TLS 1.2.";

export function startNodeTlsOnDeno(socket: Socket, options: TlsOptions): TlsSocket {
  const wire = new RecordedStream(socket), isPinned = options.caCerts.length > 0;
  const checkKey = (stream: TLSSocket, leaf: X509Certificate): void => {
    if (isVersion3(leaf)) return;
    if (!isPinned && !options.skipVerification) throw new Error("no public authority signed the certificate");
    if (stream.getProtocol() !== "TLSv1.2") {
      if (options.minVersion === "TLSv1.3") throw new Error("an X.509 v1 certificate needs TLS 1.2 on Deno");
      throw new HandshakeRetry(OLD_FORMAT, { maxVersion: "TLSv1.2" });
    }
    if (!provesKey(wire.sent, wire.received, leaf.publicKey)) {
      throw new Error("the server does not hold the certificate's key");
    }
  };
  return startNodeTls(wire, options, {
    verifyChain: !isPinned ? undefined : (stream) => {
      const [leaf, ...intermediates] = chainOf(stream);
      const libraryVerdict = stream.authorized ? null : String(stream.authorizationError);
      const authorities = options.caCerts.map((pem) => new X509Certificate(pem));
      return verifyChain({ leaf: leaf!, intermediates, libraryVerdict }, authorities, realNow());
    },
    // Channel binding, too, is worthless if a copy of the certificate will do.
    verifyKey: (stream) => {
      if (!options.skipVerification || options.needsCertificate) checkKey(stream, chainOf(stream)[0]!);
    },
  });
}

/** The server's certificate, then its issuers. */
export function chainOf(stream: TLSSocket): X509Certificate[] {
  const chain = new Set<DetailedPeerCertificate>();
  for (
    let next = stream.getPeerCertificate(true);
    next?.raw && !chain.has(next);
    next = next.issuerCertificate
  ) {
    chain.add(next);
  }
  return [...chain].map(({ raw }) => new X509Certificate(raw));
}

/** A `Socket` as a stream. It keeps the first bytes of each direction, which hold the handshake. */
export class RecordedStream extends Duplex {
  sent: Buffer = Buffer.alloc(0);
  received: Buffer = Buffer.alloc(0);
  readonly #room = new Uint8Array(READ_BYTES);

  constructor(private readonly socket: Socket) {
    super({ allowHalfOpen: false });
  }

  override _read(): void {
    this.socket.read(this.#room).then((length) => {
      const chunk = length === null ? null : Buffer.from(this.#room.subarray(0, length));
      if (chunk !== null) this.received = recorded(this.received, chunk);
      this.push(chunk);
    }, (error) => this.destroy(error));
  }

  override _write(chunk: Buffer, _encoding: string, done: (error?: Error) => void): void {
    this.sent = recorded(this.sent, chunk);
    this.#send(chunk).then(() => done(), done);
  }

  async #send(chunk: Buffer): Promise<void> {
    for (let at = 0; at < chunk.length;) at += await this.socket.write(chunk.subarray(at));
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    closeQuietly(this.socket);
    done(error);
  }
}

const recorded = (before: Buffer, chunk: Buffer): Buffer =>
  before.length < MAX_RECORDED_BYTES ? Buffer.concat([before, chunk]) : before;
