/** One SMTP session with Nodemailer: connect, TLS, login, and at most one e-mail. */
import type { Buffer } from "node:buffer";
import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import net from "node:net";
import { Readable } from "node:stream";
import tls, { TLSSocket } from "node:tls";
import MailComposer from "nodemailer/lib/mail-composer";
import SMTPConnection from "nodemailer/lib/smtp-connection";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { Email, EnvelopeFault } from "../../../lib/runtime/mailer.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import type { Smtp } from "../../../lib/settings/smtp.ts";
import { isStrictVersion3 } from "../../../lib/x509/der.ts";
import { tryEnvelope } from "./envelope.ts";
import { faultOf, type SmtpError } from "./faults.ts";

/** For the connection, the greeting and the TLS handshake. */
const SETUP_MS = 20 * SECOND_MS;
/** Long, because giving up on a server that is about to accept an e-mail would send it twice. */
const REPLY_MS = 2 * MINUTE_MS;
/** For the same reason an abort waits this long once the message is on the wire. */
const ABORT_GRACE_MS = 2 * SECOND_MS;
const QUIT_MS = SECOND_MS / 2;

/** How OpenSSL (Node) and rustls (Deno) report a greeting in clear text where a TLS record should be. */
const NOT_TLS = /wrong version number|packet length too long|InvalidContentType/;

export interface SessionOptions {
  timers: Timers;
  /** The runtime cannot upgrade a socket that has received nothing yet, so implicit TLS is opened as such. */
  opensTlsItself?: boolean;
}

/** @param email or a recipient's address, for which only the envelope is tried */
export async function runSession(
  smtp: Smtp,
  options: SessionOptions,
  email: Email | string,
  signal?: AbortSignal,
): Promise<EnvelopeFault | null> {
  const { credential } = smtp, server = credential?.current ?? smtp.server;
  const fault = await runOnce({ ...smtp, server }, options, email, signal);
  if (fault?.reason !== "auth" || !credential?.reload(server)) return fault;
  return await runOnce({ ...smtp, server: credential.current }, options, email, signal);
}

async function runOnce(
  { server, from }: Smtp,
  { timers, opensTlsItself = false }: SessionOptions,
  email: Email | string,
  signal?: AbortSignal,
): Promise<EnvelopeFault | null> {
  const ca = server.caFile === null ? undefined : await readFile(server.caFile, "utf8").catch(() => "");
  if (ca !== undefined && !ca.includes("BEGIN CERTIFICATE")) return { reason: "ca_file" };
  const message = typeof email === "string" ? null : await compose(email);
  if (signal?.aborted) return { reason: "aborted" };

  const { promise: ended, resolve: end } = Promise.withResolvers<EnvelopeFault | null>();
  const secured = opensTlsItself && server.tls === "implicit";
  const { host, port } = server, socket = secured ? tls.connect({ host, port }) : net.connect({ host, port });
  const connection = new SMTPConnection({
    connection: socket,
    host: server.host,
    port: server.port,
    name: from.address.split("@")[1]!,
    secure: server.tls === "implicit",
    secured,
    requireTLS: server.tls === "required",
    ignoreTLS: server.tls === "off",
    tls: {
      rejectUnauthorized: true,
      minVersion: "TLSv1.2",
      ...ca !== undefined && { ca, allowPartialTrustChain: true },
    },
    connectionTimeout: SETUP_MS,
    greetingTimeout: SETUP_MS,
    socketTimeout: message === null ? SETUP_MS : REPLY_MS,
    socketCloseTimeout: 0,
  });
  let timer = timers.after(SETUP_MS, () => end({ reason: "timeout" })), isTransmitted = false;
  const fail = (error: SmtpError): void =>
    end(
      server.tls === "implicit" && NOT_TLS.test(error.message ?? "")
        ? { reason: "no_tls" }
        : faultOf(error, connection.upgrading === true),
    );
  const then = (next: () => void) => (error?: SmtpError | null): void => error ? fail(error) : next();
  const abort = (): void => {
    timers.cancel(timer);
    timer = timers.after(isTransmitted ? ABORT_GRACE_MS : 0, () => end({ reason: "aborted" }));
  };
  const transmit = (): void => {
    if (typeof email === "string") return tryEnvelope(connection, from.address, email, end);
    const body = new Readable({
      read() {
        isTransmitted = true;
        this.push(message);
        this.push(null);
      },
    });
    connection.send({ from: email.from.address, to: [email.to] }, body, then(() => end(null)));
  };
  const logIn = (): void => {
    const login = server.login();
    if (ca !== undefined && hasOldCertificate(connection)) end({ reason: "tls" });
    else if (login === null) transmit();
    else connection.login({ ...login }, then(transmit));
  };
  signal?.addEventListener("abort", abort);
  connection.on("error", fail).on("end", () => queueMicrotask(() => end({ reason: "connect" })));
  socket.on("error", fail).once(secured ? "secureConnect" : "connect", () => {
    if (signal?.aborted) return;
    timers.cancel(timer);
    connection.connect(then(logIn));
  });

  const fault = await ended;
  timers.cancel(timer);
  signal?.removeEventListener("abort", abort);
  const close = (): void => {
    connection.close();
    socket.destroy();
  };
  if (fault !== null || connection.destroyed) close();
  else { // the caller records the result without waiting for the reply to QUIT
    timer = timers.after(QUIT_MS, close);
    connection.once("end", () => (timers.cancel(timer), socket.destroy())).quit();
  }
  return fault;
}

/** With `ca`, Deno accepts an X.509 v1 certificate without checking that the server holds its key. */
const hasOldCertificate = ({ _socket: socket }: SMTPConnection): boolean =>
  socket instanceof TLSSocket && !isStrictVersion3(new X509Certificate(socket.getPeerCertificate().raw));

function compose({ unsubscribeUrl, logo, replyTo, date, ...email }: Email): Promise<Buffer> {
  return new MailComposer({
    ...email,
    ...replyTo !== null && { replyTo: { name: "", address: replyTo } },
    to: { name: "", address: email.to },
    date: new Date(date),
    headers: {
      // Unfolded: some mail providers do not read a URL that begins on the next line.
      "List-Unsubscribe": { prepared: true, value: `<${unsubscribeUrl}>` },
      "List-Unsubscribe-Post": "List-Unsubscribe=One-Click",
      "Auto-Submitted": "auto-generated",
    },
    attachments: logo === null ? [] : [{
      cid: "logo",
      filename: `logo.${logo.contentType.split("/")[1]}`,
      contentType: logo.contentType,
      content: logo.base64,
      encoding: "base64",
    }],
    disableFileAccess: true,
    disableUrlAccess: true,
  }).compile().build();
}
