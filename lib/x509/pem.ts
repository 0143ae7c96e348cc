/** Finds the certificates and keys in PEM text as people have it, and names what they gave instead. Pure, and linear. */
import { Buffer } from "node:buffer";

/** Why a text cannot be used. The message continues the field's name, and never repeats the text. */
export class PemError extends Error {}

/** As DER. */
export interface PemContent {
  certificates: Buffer[];
  keys: Buffer[];
  /** It also has a key that needs a passphrase. */
  hasEncryptedKey: boolean;
  /** What else it has, as the message for when that is all. */
  other: string | null;
}

export const ENCRYPTED_KEY =
  "has a key that is encrypted with a passphrase. Decrypt it with: openssl pkey -in encrypted.key -out client.key";

const BEGIN = /-----BEGIN ([A-Z0-9 #]{1,40})-----/;
const CERTIFICATE = /^(X509 |TRUSTED )?CERTIFICATE$/, KEY = /^(RSA |EC |DSA |ENCRYPTED )?PRIVATE KEY$/;
/** More than a bundle of all public authorities has (L1). */
const MAX_BLOCKS = 256;
/** `-----BEGIN` in base64, as a Kubernetes secret holds it. */
const ENCODED_PEM = "LS0tLS1CRUdJTi";

const OTHER_BLOCKS: [label: RegExp, message: string][] = [
  [
    /REQUEST$/,
    "is a certificate signing request (CSR). Give the certificate that the authority issued for it",
  ],
  [/PUBLIC KEY$/, "is a public key, which is neither a certificate nor a private key"],
  [
    /^(PKCS ?#?7|CMS)/,
    "is a PKCS #7 bundle. Convert it with: openssl pkcs7 -print_certs -in FILE.p7b -out FILE.pem",
  ],
  [/^OPENSSH/, "is an SSH key. Give the key that the client certificate was issued for, as PEM"],
  [/CRL$/, "is a revocation list (CRL), not a certificate"],
];

export const CONVERT_TO_PEM =
  "Convert a .p12 or .pfx file with: openssl pkcs12 -in FILE -nodes -out client.pem " +
  "(add -legacy if OpenSSL calls its algorithm unsupported). " +
  "Convert DER with: openssl x509 -inform der -in FILE, or for a key: openssl pkey -inform der -in FILE";

/** Text around the blocks is ignored, and so is how their lines are broken. @throws PemError */
export function readPem(given: string): PemContent {
  const text = unescaped(given), [, ...parts] = text.split(BEGIN, 2 * MAX_BLOCKS + 2);
  if (parts.length > 2 * MAX_BLOCKS) {
    throw new PemError(`has over ${MAX_BLOCKS} PEM blocks: give only those that are needed`);
  }
  if (parts.length === 0) throw new PemError(whyNotPem(given));
  const content: PemContent = { certificates: [], keys: [], hasEncryptedKey: false, other: null };
  for (let i = 0; i < parts.length; i += 2) {
    const label = parts[i]!, rest = parts[i + 1]!;
    if (CERTIFICATE.test(label)) content.certificates.push(bodyOf(label, rest));
    else if (!KEY.test(label)) content.other ??= OTHER_BLOCKS.find(([name]) => name.test(label))?.[1] ?? null;
    else if (label.startsWith("ENCRYPTED") || rest.includes("4,ENCRYPTED")) content.hasEncryptedKey = true;
    else content.keys.push(bodyOf(label, rest));
  }
  // Otherwise a block whose first line was lost would be left out in silence.
  if (text.split("-----END ", MAX_BLOCKS + 2).length - 1 > parts.length / 2) {
    throw new PemError("has an END line without its BEGIN line: copy the whole file");
  }
  return content;
}

export const toPem = (label: string, der: Uint8Array): string =>
  `-----BEGIN ${label}-----\n${
    Buffer.from(der).toString("base64").replace(/.{1,64}/g, "$&\n")
  }-----END ${label}-----\n`;

/** Without what JSON, a variable or a web page leave in it. */
function unescaped(given: string): string {
  const text = given.trimStart().startsWith(ENCODED_PEM) ? Buffer.from(given, "base64").toString() : given;
  return text.replace(/\\{1,2}[rn]/g, "\n").replaceAll("\\/", "/").replaceAll("\u200b", "").replaceAll(
    "\u00a0",
    " ",
  );
}

function bodyOf(label: string, rest: string): Buffer {
  const end = rest.indexOf(`-----END ${label}-----`), what = KEY.test(label) ? "key" : "certificate";
  if (end < 0) throw new PemError(`has a ${what} that is cut off before its END line: copy the whole file`);
  const base64 = rest.slice(0, end).replace(/\s/g, "");
  if (!/^[A-Za-z0-9+/=]+$/.test(base64)) {
    throw new PemError(
      `has a damaged ${what}: there is other text than base64 between its BEGIN and END lines`,
    );
  }
  return Buffer.from(base64, "base64");
}

function whyNotPem(given: string): string {
  const text = given.trim();
  if (text === "") return "is empty";
  if (text.includes("BEGIN")) {
    return "has a damaged BEGIN line, which must have five plain hyphens on each side";
  }
  if (/[^\P{Cc}\s]|\ufffd/u.test(text.slice(0, 256))) {
    return `is binary (DER or PKCS#12), or its encoding is UTF-16. Give PEM in UTF-8. ${CONVERT_TO_PEM}`;
  }
  if (/^M[A-Za-z0-9+/=\s]{60}/.test(text)) {
    return `is base64 of DER or PKCS#12, without PEM's BEGIN and END lines. Decode it first. ${CONVERT_TO_PEM}`;
  }
  return /\.(pem|crt|cer|key|p12|pfx)$/i.test(text.slice(-4))
    ? "looks like the name of a file: give the file's content"
    : "is not PEM: it has no line that starts with -----BEGIN";
}
