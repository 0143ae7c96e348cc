/** A real SMTP server on 127.0.0.1, with a certificate of a private authority. It runs on Deno and inside Node. */
import { Buffer } from "node:buffer";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import PostalMime, { type Email } from "postal-mime";
import { SMTPServer } from "smtp-server";
import { issue } from "../../lib/http/mutual_tls/certificates.ts";

export const USER = "postmaster@mg.example.com", PASSWORD = "B/x+9=:@#?%z ü";

/** An extension with the subject alternative name IP:127.0.0.1. */
export const FOR_LOOPBACK = "300f0603551d110408300687047f000001";

export interface SmtpServer extends AsyncDisposable {
  port: number;
  /** The authority's certificate. */
  caFile: string;
  /** With the login and the authority. */
  url: string;
  received: (Email & { secure: boolean })[];
  logins: number;
  /** The reply code for a recipient. */
  recipient(address: string): number | Promise<number>;
  /** The reply to a received message waits for it. */
  beforeReply(): Promise<void> | void;
}

export async function startSmtp(
  { isVersion1 = false, hasRoot = false, ...options }: Record<string, unknown> & {
    isVersion1?: boolean;
    hasRoot?: boolean;
  } = {},
): Promise<SmtpServer> {
  const issuer = issue("Mail CA", {
    isAuthority: true,
    ...hasRoot && { issuer: issue("Root", { isAuthority: true }) },
  });
  const { key, cert } = issue("Mail", { issuer, isVersion1, extension: FOR_LOOPBACK });
  const folder = await mkdtemp(`${tmpdir()}/pm-smtp-`), caFile = `${folder}/ca.pem`;
  await writeFile(caFile, issuer.cert);
  const server = new SMTPServer({
    key,
    cert,
    name: "mail.example.com",
    disableReverseLookup: true,
    closeTimeout: 1,
    onAuth({ username, password }, _, done) {
      smtp.logins++;
      if (username === USER && password === PASSWORD) done(null, { user: username });
      else done(new Error("Wrong login"));
    },
    async onRcptTo({ address }, _, done) {
      const responseCode = await smtp.recipient(address);
      done(
        responseCode === 250 ? null : Object.assign(new Error(`No mail for ${address}`), { responseCode }),
      );
    },
    async onData(stream, { secure }, done) {
      smtp.received.push({ ...await PostalMime.parse(Buffer.concat(await Array.fromAsync(stream))), secure });
      await smtp.beforeReply();
      done();
    },
    ...options,
  });
  server.on("error", () => {}); // clients that refuse the certificate, or are killed
  await new Promise<void>((resolve) => server.listen({ port: 0, host: "127.0.0.1" }, resolve));
  const { port } = server.server.address() as AddressInfo;
  const smtp: SmtpServer = {
    port,
    caFile,
    url: `${options.secure ? "smtps" : "smtp"}://${USER}:${PASSWORD}@127.0.0.1:${port}?ca=${caFile}`,
    received: [],
    logins: 0,
    recipient: () => 250,
    beforeReply() {},
    async [Symbol.asyncDispose]() {
      await new Promise<void>((resolve) => server.close(resolve));
      await rm(folder, { recursive: true });
    },
  };
  return smtp;
}
