/**
 * Logs in at one server. It takes a second connection if the server refuses the first for having or lacking TLS, where
 * the URL allows both, or if the password has a second form (`saslprep.ts`).
 */
import { Buffer } from "node:buffer";
import type { Random } from "../../runtime/ports.ts";
import { type Address, isUnixSocket, type Server, TlsError } from "../address.ts";
import { dial, NoTlsError } from "../dial.ts";
import { PgError } from "../errors.ts";
import type { Socket, Sockets } from "../sockets.ts";
import type { TlsSettings } from "../url/security.ts";
import { Login } from "./login.ts";
import { scramPasswords } from "./saslprep.ts";

export interface NegotiationDeps<S> {
  sockets: Sockets;
  random: Pick<Random, "bytes">;
  /** A certificate's hash for channel binding, or null. */
  endPointOf(certificate: Buffer): Buffer | null;
  /** Closes the socket if it fails. */
  startSession(socket: Socket, login: Login): Promise<S>;
}

const LOOPBACK = /^(localhost|127(\.\d+){3}|::1)$/i;
/** PostgreSQL's words, PgBouncer's and those of clouds' proxies. */
const ABOUT_TRANSPORT = /pg_hba\.conf|\b(SSL|TLS)\b|insecure|encryption/i;

/** @param opened gets each socket before anything is awaited from it */
export async function negotiate<S>(
  address: Address,
  server: Server,
  deps: NegotiationDeps<S>,
  opened: (socket: Socket) => void,
): Promise<S> {
  const { channelBinding } = address, [first, second] = transportsOf(address, server);
  let wasEncrypted = false;

  const logIn = async (tls: TlsSettings, passwords = scramPasswords(address.password)): Promise<S> => {
    // Unasked, binding only stands in for a certificate check: it fails behind a proxy that ends TLS.
    const needsCertificate = channelBinding === null ? tls.verify === "none" : channelBinding !== "disable";
    const socket = await dial({ server, tls, needsCertificate }, deps.sockets, opened);
    wasEncrypted = "handshake" in socket;
    const certificate = needsCertificate && "handshake" in socket ? socket.certificate() : undefined;
    const endPoint = certificate === undefined ? null : deps.endPointOf(Buffer.from(certificate));
    const login = new Login(address, passwords[0]!, endPoint, deps.random);
    try {
      return await deps.startSession(socket, login);
    } catch (error) {
      if (passwords.length > 1 && login.usedScram && isWrongPassword(error)) {
        return logIn(tls, passwords.slice(1));
      }
      throw wasEncrypted && isTlsAlert(error) ? refusedByAlert(error) : error;
    }
  };

  try {
    return await logIn(first);
  } catch (refusal) {
    if (second === undefined || !refusesTransport(refusal) || wasEncrypted === (second.use !== "off")) {
      throw refusal;
    }
    return await logIn(second).catch((error) => {
      throw error instanceof NoTlsError || refusesTransport(error) ? refusal : error;
    });
  }
}

/** What to try first, and what next if the server refuses that. */
function transportsOf({ tls, channelBinding }: Address, server: Server): [TlsSettings, TlsSettings?] {
  const plain: TlsSettings = { ...tls, use: "off" }, mustBind = channelBinding === "require";
  if (isUnixSocket(server) && mustBind) {
    throw new TlsError("The URL has channel_binding=require, which needs TLS, and a Unix socket has none.");
  }
  if (isUnixSocket(server)) return [plain];
  if (tls.use !== "preferred") return [tls];
  if (!LOOPBACK.test(server.target)) return mustBind ? [{ ...tls, use: "required" }] : [tls, plain];
  // On loopback plain text would do, so unverified TLS does too. Behind a tunnel the certificate names another host.
  const local: TlsSettings = { ...tls, use: "required", verify: tls.authority === null ? "none" : "chain" };
  if (mustBind) return [local];
  return tls.identity === null ? [plain, local] : [{ ...local, use: "preferred" }, plain];
}

/** In TLS 1.3 a server judges the client's certificate after the client's handshake has ended. */
const isTlsAlert = (error: unknown): error is Error =>
  error instanceof Error && !(error instanceof PgError) && /\balert\b/.test(error.message);

const refusedByAlert = (cause: Error): TlsError =>
  new TlsError(
    `The server refuses the TLS connection (${
      /alert[^:]*(: \w+)?/.exec(cause.message)![0]
    }). See that the URL's ` +
      "sslcert is valid, and signed by an authority in the server's ssl_ca_file.",
    { cause },
  );

export const isWrongPassword = (error: unknown): boolean =>
  error instanceof PgError && (error.code === "28P01" || /authentication failed/.test(error.message));

const refusesTransport = (error: unknown): boolean =>
  error instanceof PgError && ABOUT_TRANSPORT.test(error.message);
