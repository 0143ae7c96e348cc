/** Certificates as operators create them with `openssl`: each is NAME.crt and NAME.key in a folder. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { chmod, copyFile, readFile, writeFile } from "node:fs/promises";
import { runProgram } from "../../../support/within.ts";

export const KEY_PASSPHRASE = "hunter2";

const EC = "-newkey ec -pkeyopt ec_paramgen_curve:P-256";
const AUTHORITY = "basicConstraints=critical,CA:TRUE";
const ORDINARY = "basicConstraints=CA:FALSE\nsubjectAltName=IP:127.0.0.1";

interface Recipe {
  cn?: string;
  /** By default it signs itself. */
  issuer?: string;
  /** Without any it is X.509 v1, up to OpenSSL 3.1. */
  extensions?: string;
  key?: string;
  days?: number;
  signing?: string;
}

const RECIPES: Record<string, Recipe> = {
  root: { cn: "root", extensions: AUTHORITY },
  /** Another authority with the same name. */
  lookalike: { cn: "root", extensions: AUTHORITY },
  intermediate: { cn: "intermediate", issuer: "root", extensions: `${AUTHORITY},pathlen:0` },
  too_deep: { cn: "deep", issuer: "intermediate", extensions: AUTHORITY },
  ordinary: { issuer: "root", extensions: ORDINARY },
  self_signed: { extensions: AUTHORITY },
  ed25519: { extensions: ORDINARY, key: "-newkey ed25519" },
  v1: { issuer: "root", key: "-newkey rsa:2048" },
  v1_chained: { issuer: "intermediate" },
  v1_forged: { issuer: "lookalike" },
  v1_expired: { issuer: "root", days: -1 },
  v1_by_leaf: { issuer: "ordinary" },
  v1_too_deep: { issuer: "too_deep" },
  chained: { issuer: "intermediate", extensions: ORDINARY },
  ca_leaf: {
    issuer: "root",
    extensions: `${AUTHORITY}\nsubjectAltName=DNS:db.example.com\nkeyUsage=digitalSignature,keyCertSign`,
  },
  for_clients: { cn: "clients", issuer: "root", extensions: `${AUTHORITY}\nextendedKeyUsage=clientAuth` },
  v1_for_clients: { issuer: "for_clients" },
  critical: { cn: "critical", issuer: "root", extensions: `${AUTHORITY}\n1.2.3.4=critical,DER:05:00` },
  v1_by_critical: { issuer: "critical" },
  rsa_root: { cn: "rsa", extensions: AUTHORITY, key: "-newkey rsa:2048" },
  pss: {
    issuer: "rsa_root",
    extensions: ORDINARY,
    signing: "-sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:32",
  },
  client: { cn: "certified", issuer: "root" },
};

/** @param names an issuer before those it signs */
export async function createCertificates(folder: string, names = Object.keys(RECIPES)): Promise<void> {
  const openssl = async (words: string): Promise<void> => {
    const env = { SSL_CERT_FILE: "/dev/null" }; // parsing the system's authorities would take most of its time
    const { code, stderr } = await runProgram("openssl", words.split(/ +/), { cwd: folder, env });
    assert.equal(code, 0, stderr);
  };
  const read = (name: string): Promise<string> => readFile(`${folder}/${name}`, "utf8");
  for (const name of names) {
    const { cn = "127.0.0.1", issuer, extensions, key = EC, days = 2, signing = "-sha256" } = RECIPES[name]!;
    await openssl(`req -new -nodes ${key} -keyout ${name}.key -out ${name}.csr -subj /CN=${cn}`);
    await writeFile(`${folder}/extensions`, extensions ?? "");
    const signer = issuer === undefined ? `-signkey ${name}.key` : `-CA ${issuer}.crt -CAkey ${issuer}.key`;
    const more = extensions === undefined ? "" : " -extfile extensions";
    await openssl(`x509 -req -in ${name}.csr -out ${name}.crt -days ${days} ${signer} ${signing}${more}`);
    if (issuer !== undefined && RECIPES[issuer]!.issuer !== undefined) {
      await writeFile(`${folder}/${name}.crt`, await read(`${name}.crt`) + await read(`${issuer}.crt`));
    }
  }
  if (!names.includes("client")) return;
  await openssl(`pkey -in client.key -aes256 -passout pass:${KEY_PASSPHRASE} -out locked.key`);
  await chmod(`${folder}/locked.key`, 0o600);
  await copyFile(`${folder}/client.csr`, `${folder}/request.crt`);
  const asNotepadSaves = `\ufeff${(await read("root.crt")).replaceAll("\n", "\r\n")}`;
  await writeFile(`${folder}/utf16.crt`, Buffer.from(asNotepadSaves, "utf16le"));
}
