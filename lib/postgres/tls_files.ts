/** Reads the files that a URL names for TLS, and hands them on as plain PEM. They are read for each connection. */
import { Buffer } from "node:buffer";
import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { decodeUtf8 } from "../text/utf8.ts";
import { TlsError } from "./address.ts";
import type { Sockets, TlsOptions } from "./sockets.ts";
import type { TlsSettings } from "./url/security.ts";

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----/g;
const PEM_KEY = /-----BEGIN ([A-Z ]*PRIVATE KEY)-----.+?-----END \1-----/s;

/** @throws TlsError */
export async function readTlsFiles(
  { authority, identity }: TlsSettings,
  sockets: Sockets,
): Promise<Pick<TlsOptions, "caCerts" | "identity">> {
  const caCerts = authority === null
    ? []
    : (await certificatesIn(authority, "sslrootcert", sockets)).map(String);
  if (identity === null) return { caCerts };
  const chain = await certificatesIn(identity.certificate, "sslcert", sockets);
  const key = await keyIn(identity, sockets);
  if (!chain[0]!.checkPrivateKey(key)) {
    throw new TlsError(
      `The key in ${identity.key} does not belong to the certificate in ${identity.certificate}.`,
    );
  }
  return {
    caCerts,
    identity: { cert: chain.join("\n"), key: String(key.export({ type: "pkcs8", format: "pem" })) },
  };
}

async function certificatesIn(file: string, parameter: string, sockets: Sockets): Promise<X509Certificate[]> {
  const bytes = await read(file, parameter, sockets);
  const blocks = [...pemOf(bytes).matchAll(PEM_CERTIFICATE)].map(([, body]) => Buffer.from(body!, "base64"));
  try {
    return (blocks.length > 0 ? blocks : [bytes]).map((der) => new X509Certificate(der));
  } catch (cause) {
    const what = encodingProblem(bytes) ?? "holds no certificate, or a damaged one";
    throw new TlsError(`The file ${file} of the URL's ${parameter} ${what}.`, { cause });
  }
}

async function keyIn(identity: NonNullable<TlsSettings["identity"]>, sockets: Sockets): Promise<KeyObject> {
  const { certificate, key: file, passphrase } = identity, bytes = await read(file, "sslkey", sockets);
  const pem = PEM_KEY.exec(pemOf(bytes))?.[0].replace(/[ \t\r]+\n/g, "\n");
  if (pem === undefined && file === certificate) {
    throw new TlsError(
      "The URL has an sslcert, and no sslkey with its key. If the file is the server's authority, as in " +
        "Prisma's URLs, give it as sslrootcert.",
    );
  }
  const isEncrypted = pem?.includes("ENCRYPTED") === true;
  if (isEncrypted && passphrase === "") {
    throw new TlsError(`The key in ${file} is encrypted, and the URL has no sslpassword.`);
  }
  try {
    const source = pem === undefined ? { key: bytes, format: "der", type: "pkcs8" } as const : { key: pem };
    return createPrivateKey({ ...source, ...isEncrypted && { passphrase } });
  } catch (cause) {
    const what = isEncrypted
      ? "cannot be decrypted with its sslpassword"
      : encodingProblem(bytes) ?? "holds no private key in PEM format";
    throw new TlsError(`The file ${file} of the URL's sslkey ${what}.`, { cause });
  }
}

async function read(file: string, parameter: string, sockets: Sockets): Promise<Buffer> {
  try {
    return Buffer.from(await sockets.readCertificate(file));
  } catch (cause) {
    throw new TlsError(`The file ${file} of the URL's ${parameter} cannot be read.`, { cause });
  }
}

/** Empty for a file that is no UTF-8 text, which can only be DER. */
function pemOf(bytes: Buffer): string {
  const decoded = decodeUtf8(bytes);
  return "text" in decoded ? decoded.text.replace(/\r\n?/g, "\n") : "";
}

/** What is wrong with a file that is neither PEM nor DER. Null: its encoding is right. */
function encodingProblem(bytes: Buffer): string | null {
  const decoded = decodeUtf8(bytes);
  return "text" in decoded ? null : `is no valid DER, and ${decoded.problem}. Save it as PEM in UTF-8`;
}
