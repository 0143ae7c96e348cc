/**
 * `NAME_FILE`: a secret or a URL that is read from a file, as Docker, Kubernetes and systemd mount them.
 *
 *   PM_MASTER_KEY_FILE=/run/secrets/master_key
 *
 * No message repeats a file's content, or a path that may be the secret itself.
 */
import { resolve } from "node:path";
import type { Files } from "../store/storage.ts";
import { decodeUtf8 } from "../text/utf8.ts";
import { artifactIn, cleanValue, mayHoldSecret } from "./clean_text.ts";
import type { Variables } from "./config_vars.ts";
import { parseSecretsFile } from "./secrets_file.ts";

type Env = Readonly<Record<string, string>>;

/** The settings that have a `NAME_FILE`, and that the service reads. */
export const SERVICE_FILE_SETTINGS: readonly (keyof Variables)[] = [
  "PM_STORE",
  "PM_OUTBOX",
  "PM_MASTER_KEY",
  "PM_MASTER_KEY_NEXT",
  "PM_KEY_PEPPER",
  "PM_HASH_KEY",
  "PM_FIRST_KEY",
  "PM_TRANSFER_KEY",
  "PM_EGRESS_PROXY",
  "PM_SMTP_URL",
  "PM_OIDC_CLIENT_SECRET",
  "PM_SVIX_JWT_SECRET",
];
export const FILE_SETTINGS: readonly (keyof Variables)[] = [
  ...SERVICE_FILE_SETTINGS,
  "PYLOTA_URL",
  "PYLOTA_KEY",
];

export const fileVariableOf = (name: string): string => `${name}_FILE`;

export const MAX_FILE_BYTES = 65_536;
const READ_FAULTS: Readonly<Record<string, string>> = {
  ENOENT: "does not exist",
  ENOTDIR: "does not exist",
  EISDIR: "is a folder. Docker mounts a folder where the file on the host is missing",
  EACCES: "this user may not read",
};
const STORE_HINT = " This file holds the store's URL. A store that is itself a file is named by PM_STORE.";

/** `problem` continues "… names /run/secrets/key, which". */
type Content = { value: string } | { problem: string };

/** @returns the environment with `NAME` in the place of each `NAME_FILE` of `names`, and a line for each fault */
export function readSettingFiles(
  given: Env,
  names: readonly string[],
  files: Files | null,
): { env: Record<string, string>; faults: string[] } {
  const env = { ...given }, faults: string[] = [];
  for (const name of names) {
    const variable = fileVariableOf(name), path = cleanValue(env[variable] ?? "");
    delete env[variable];
    if (path === "") continue;
    if (env[name]?.trim()) faults.push(`${name} and ${variable} are both set. Unset one of them.`);
    else if (files === null) {
      faults.push(`${variable} must not be set: this runtime has no files. Set ${name}.`);
    } else {
      const content = readSettingFile(name, path, files);
      if ("value" in content) env[name] = content.value;
      else faults.push(faultOf(name, path, content.problem, files));
    }
  }
  return { env, faults };
}

function faultOf(name: string, path: string, problem: string, files: Files): string {
  const variable = fileVariableOf(name);
  const mayBeValue = !files.isFile(path) && (mayHoldSecret(path) || !/^\.{0,2}\/|^[A-Za-z]:\\/.test(path));
  if (!mayBeValue) {
    return `${variable} names ${resolve(path)}, which ${problem}.${name === "PM_STORE" ? STORE_HINT : ""}`;
  }
  const artifact = artifactIn(path);
  return artifact !== null
    ? `${variable} ${artifact}.`
    : `${variable} names a path in ${
      resolve(".")
    } that ${problem}. Correct the path. The value itself belongs in ${name}.`;
}

export function readSettingFile(name: string, path: string, files: Files): Content {
  let bytes: Uint8Array;
  try {
    bytes = files.readStart(path, MAX_FILE_BYTES + 1);
  } catch (error) {
    const { name: kind, code = kind } = error as Error & { code?: string };
    return { problem: READ_FAULTS[code] ?? `cannot be read (${code})` };
  }
  if (bytes.length > MAX_FILE_BYTES) return { problem: `has more than ${MAX_FILE_BYTES} bytes` };
  const decoded = decodeUtf8(bytes);
  if ("problem" in decoded) return { problem: `${decoded.problem}. Save it as UTF-8` };
  if (/[^\P{Cc}\s]/u.test(decoded.text)) return { problem: "has a control character. Remove it" };
  const generated: Env | null = parseSecretsFile(decoded.text);
  return valueIn(generated?.[name] ?? decoded.text, name);
}

function valueIn(text: string, name: string): Content {
  const lines = text.split(/[\r\n]+/).map(cleanValue).filter((line) => line !== "");
  if (lines.length === 0) return { problem: "is empty" };
  if (lines.some((line) => /^(export\s+)?(PM|PYLOTA|DENO)_\w+\s*=/.test(line))) {
    return { problem: "has a line NAME=value. Write the value alone, or pass the file with --env-file" };
  }
  if (name === "PM_OUTBOX") return { value: lines.map((line) => line.replace(/,$/, "")).join(",") };
  return lines.length === 1
    ? { value: lines[0]! }
    : { problem: `has ${lines.length} lines. Write the value alone, on one line` };
}
