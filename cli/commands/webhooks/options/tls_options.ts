/** An endpoint's `tls` on the command line. The service reads the PEM, and says what is wrong with it. */
import { CONVERT_TO_PEM } from "../../../../lib/x509/pem.ts";
import type { Json } from "../../../api.ts";
import { CommandLineError, type Line } from "../../../command.ts";
import { readText, STDIN } from "../../../files/read_file.ts";
import type { OptionGroup, ShownLine } from "../option_group.ts";
import { checkSecretFile, readSecret } from "../secret_option.ts";

const FILES = ["client-certificate", "client-key", "ca"];

export const tlsOptions: OptionGroup = {
  options: {
    "client-certificate": {
      value: "FILE",
      about: "for mutual TLS: PEM with its intermediates, and perhaps its key",
    },
    "client-key": { value: "FILE", about: "its key; without it, the stored key stays; - is standard input" },
    "client-key-env": { value: "NAME", about: "the same from a variable whose name begins with PYLOTA_" },
    ca: { value: "FILE", about: "PEM of the authorities to trust instead of the public ones" },
    "no-client-certificate": { about: "remove the client certificate and its key" },
    "no-ca": { about: "trust the public authorities again" },
  },
  unset: { tls: "tls" },
  async fields(line: Line): Promise<Record<string, unknown>> {
    if (FILES.filter((name) => line.text(name) === STDIN).length > 1) {
      throw new CommandLineError(
        "only one file can be standard input; --client-certificate may hold the key, too",
      );
    }
    const tls = {
      client_certificate: await readPemFile(line, "client-certificate"),
      client_key: line.text("client-key-env") === undefined
        ? await readPemFile(line, "client-key")
        : await keyOfVariable(line),
      ca: await readPemFile(line, "ca"),
    };
    return { tls: Object.values(tls).some((value) => value !== undefined) ? tls : undefined };
  },
  show: ({ tls }) => [
    ...tls?.client_certificate ? linesOf("client certificate", tls.client_certificate) : [],
    ...(tls?.ca ?? []).flatMap((authority: Json) => linesOf("trusted authority", authority)),
  ],
};

const linesOf = (label: string, certificate: Json): ShownLine[] => [
  [label, certificate.subject],
  ["  issuer", certificate.issuer],
  ["  expires", certificate.expires_at],
  ["  SHA-256", certificate.fingerprint],
];

function keyOfVariable(line: Line): Promise<string | undefined> {
  if (line.text("client-key") !== undefined) {
    throw new CommandLineError("give --client-key or --client-key-env, not both");
  }
  return readSecret(line, "client-key");
}

/** Null with `--no-NAME`. */
async function readPemFile(line: Line, name: string): Promise<string | null | undefined> {
  const path = line.text(name), isRemoved = name !== "client-key" && line.has(`no-${name}`);
  if (path === undefined) return isRemoved ? null : undefined;
  if (isRemoved) throw new CommandLineError(`give --${name} or --no-${name}, not both`);
  // The error for a missing file would print the key.
  if (path.includes("BEGIN ") || path.length > 1_024) {
    throw new CommandLineError(`--${name} takes the name of a file, not its content`);
  }
  if (name === "client-key") await checkSecretFile(name, path);
  return await readText(path, { fix: `Save it as PEM in UTF-8. ${CONVERT_TO_PEM}` });
}
