/**
 * Secrets of a development or test store. They are made at the first start and kept where every process of the
 * store finds them, so that the next start can open what this one sealed: beside a KV file, and in any other
 * store itself. In production they must come from the environment, and the first start there removes these.
 */
import { Buffer } from "node:buffer";
import { isDeepStrictEqual } from "node:util";
import { invariant, OperatorError } from "../errors.ts";
import { driverIn } from "../store/open_store.ts";
import type { Files, Storage } from "../store/storage.ts";
import { Secret, SECRET_BYTES } from "./config_vars.ts";
import type { Kv } from "../store/kv.ts";
import { type LocalSecretsRow, localSecretsRow, storeKeys } from "../store/rows/store.ts";
import type { Random } from "../runtime/ports.ts";
import { parseSecretsFile } from "./secrets_file.ts";
import { MAX_FILE_BYTES } from "./setting_files.ts";

export interface LocalSecrets {
  masterKey: Secret;
  keyPepper: Secret;
  hashKey: Secret;
}

/** There are none where there should be, they hold something else, or their file cannot be read or made. */
export class LocalSecretsError extends OperatorError {
  override name = "LocalSecretsError";
  constructor(place: string, cause: unknown) {
    super(
      `Cannot use the development secrets in ${place}: ${cause instanceof Error ? cause.message : cause}. ` +
        "Restore them, or set PM_MASTER_KEY, PM_KEY_PEPPER and PM_HASH_KEY to those of its service. Without " +
        "them, endpoint secrets and API keys of this store are lost: set new values then, and the next start " +
        "says how to continue.",
      { cause },
    );
  }
}

/** Where the secrets of a KV file are kept. */
export const secretsPath = (store: string): string => `${store}.secrets.json`;

/** Where `dev` keeps its key and its receiver's secret. */
export const devStatePath = (store: string): string => `${store}.dev.json`;

/** Whether the settings take a secret from a file of generated ones, by whatever path. */
export const namesGeneratedSecrets = (
  env: Readonly<Record<string, string | undefined>>,
  files: Files | null,
): boolean =>
  Object.keys(localSecretsRow.shape).some((name) => {
    const path = env[`${name}_FILE`];
    return !!path && !!files?.isFile(path) &&
      parseSecretsFile(new TextDecoder().decode(files.readStart(path, MAX_FILE_BYTES))) !== null;
  });

/**
 * The secrets of the store at `store`, which is open as `kv`. A new store gets new ones. Processes that start
 * at once get the same.
 * @throws LocalSecretsError
 */
export async function localSecrets(
  store: string,
  kv: Kv,
  random: Pick<Random, "bytes">,
  storage: Storage,
): Promise<LocalSecrets> {
  const { can, show } = driverIn(storage, store);
  if (!can.file) return fromStore(kv, `the store ${show(store)}`, random);
  const path = secretsPath(store), files = filesOf(storage);
  try {
    return secretsOfRow(await read(files, path) ?? await create(files, path, random));
  } catch (error) {
    throw new LocalSecretsError(path, error);
  }
}

/** Those that are there, for another store to get. Null: the service has its secrets from the environment. */
export async function keptSecrets(store: string, kv: Kv, storage: Storage): Promise<LocalSecretsRow | null> {
  if (!driverIn(storage, store).can.file) {
    return localSecretsRow.safeParse((await kv.get(storeKeys.localSecrets())).value).data ?? null;
  }
  const path = secretsPath(store);
  return await read(filesOf(storage), path).catch((error) => {
    throw new LocalSecretsError(path, error);
  });
}

/** Puts them beside a new KV file. False: others are there, and stay. */
export async function keepBeside(
  store: string,
  secrets: LocalSecretsRow,
  random: Pick<Random, "bytes">,
  storage: Storage,
): Promise<boolean> {
  return isDeepStrictEqual(await create(filesOf(storage), secretsPath(store), random, secrets), secrets);
}

/**
 * A store that is in use without such a row has its secrets from the environment of its service. New ones would
 * make keys that the service does not know.
 */
async function fromStore(kv: Kv, place: string, random: Pick<Random, "bytes">): Promise<LocalSecrets> {
  const key = storeKeys.localSecrets();
  let [kept, schema] = await kv.getMany([key, storeKeys.schema()]);
  if (kept.value === null && schema.value === null) {
    await kv.atomic().check(kept, schema).set(key, generate(random)).commit();
    kept = await kv.get(key); // of several processes, those of the first
  }
  const row = localSecretsRow.safeParse(kept.value);
  if (!row.success) throw new LocalSecretsError(place, "there are none, and the store is in use");
  return secretsOfRow(row.data);
}

function filesOf({ files }: Storage): Files {
  invariant(files !== null, "a host whose store is a file has files");
  return files;
}

async function read(files: Files, path: string): Promise<LocalSecretsRow | null> {
  const text = await files.readPrivate(path);
  if (text === null) return null;
  const parsed = parseSecretsFile(text);
  if (!parsed) throw new Error("it is not a secrets file of this service");
  return parsed;
}

/** @returns what the file holds: of several processes, the secrets of the first. */
async function create(
  files: Files,
  path: string,
  random: Pick<Random, "bytes">,
  shape = generate(random),
): Promise<LocalSecretsRow> {
  const isFirst = await files.createPrivate(path, JSON.stringify(shape, null, 2) + "\n", random);
  return isFirst ? shape : (await read(files, path))!;
}

function generate(random: Pick<Random, "bytes">): LocalSecretsRow {
  const one = () => Buffer.from(random.bytes(SECRET_BYTES)).toString("base64");
  return { PM_MASTER_KEY: one(), PM_KEY_PEPPER: one(), PM_HASH_KEY: one() };
}

export function secretsOfRow(shape: LocalSecretsRow): LocalSecrets {
  return {
    masterKey: secret(shape.PM_MASTER_KEY),
    keyPepper: secret(shape.PM_KEY_PEPPER),
    hashKey: secret(shape.PM_HASH_KEY),
  };
}

function secret(text: string): Secret {
  const bytes = new Uint8Array(Buffer.from(text, "base64"));
  if (bytes.length !== SECRET_BYTES) {
    throw new Error(`a secret in it has ${bytes.length} bytes, not ${SECRET_BYTES}`);
  }
  return new Secret(bytes);
}
