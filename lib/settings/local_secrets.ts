/**
 * Secrets of a development or test store. They are made at the first start and kept where every process of the
 * store finds them, so that the next start can open what this one sealed: beside a KV file, and in any other
 * store itself. In production they must come from the environment.
 */
import { Buffer } from "node:buffer";
import { dirname } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { OperatorError } from "../errors.ts";
import { Secret, SECRET_BYTES } from "./config_vars.ts";
import type { Kv } from "../store/kv.ts";
import { type LocalSecretsRow, localSecretsRow, storeKeys } from "../store/rows/store.ts";
import { driverOf } from "../store/open_store.ts";
import { makePrivate, PRIVATE_MODE } from "../store/drivers/private_file.ts";
import type { Random } from "../runtime/ports.ts";

export interface LocalSecrets {
  masterKey: Secret;
  keyPepper: Secret;
  hashKey: Secret;
}

const FOLDER_MODE = 0o700;

/** There are none where there should be, they hold something else, or their file cannot be read or made. */
export class LocalSecretsError extends OperatorError {
  override name = "LocalSecretsError";
  constructor(place: string, cause: unknown) {
    super(
      `Cannot use the development secrets in ${place}: ${cause instanceof Error ? cause.message : cause}. ` +
        "Restore them, or set PM_MASTER_KEY, PM_KEY_PEPPER and PM_HASH_KEY to those of its service. Without " +
        "them, endpoint secrets and API keys of this store are lost.",
      { cause },
    );
  }
}

/** Where the secrets of a KV file are kept. */
export const secretsPath = (store: string): string => `${store}.secrets.json`;

/**
 * The secrets of the store at `store`, which is open as `kv`. A new store gets new ones. Processes that start
 * at once get the same.
 * @throws LocalSecretsError
 */
export async function localSecrets(
  store: string,
  kv: Kv,
  random: Pick<Random, "bytes">,
): Promise<LocalSecrets> {
  const { can, show } = driverOf(store);
  if (!can.file) return fromStore(kv, `the store ${show(store)}`, random);
  const path = secretsPath(store);
  try {
    return fromRow(await read(path) ?? await create(path, random));
  } catch (error) {
    throw new LocalSecretsError(path, error);
  }
}

/** Those that are there, for another store to get. Null: the service has its secrets from the environment. */
export async function keptSecrets(store: string, kv: Kv): Promise<LocalSecretsRow | null> {
  if (!driverOf(store).can.file) {
    return localSecretsRow.safeParse((await kv.get(storeKeys.localSecrets())).value).data ?? null;
  }
  const path = secretsPath(store);
  return await read(path).catch((error) => {
    throw new LocalSecretsError(path, error);
  });
}

/** Puts them beside a new KV file. False: others are there, and stay. */
export async function keepBeside(
  store: string,
  secrets: LocalSecretsRow,
  random: Pick<Random, "bytes">,
): Promise<boolean> {
  return isDeepStrictEqual(await create(secretsPath(store), random, secrets), secrets);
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
  return fromRow(row.data);
}

async function read(path: string): Promise<LocalSecretsRow | null> {
  let text: string;
  try {
    await makePrivate(path);
    text = await Deno.readTextFile(path);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return null;
    throw error;
  }
  const parsed = parse(text);
  if (!parsed) throw new Error("it is not a secrets file of this service");
  return parsed;
}

function parse(text: string): LocalSecretsRow | null {
  try {
    return localSecretsRow.safeParse(JSON.parse(text)).data ?? null;
  } catch {
    return null;
  }
}

/**
 * Writes the file whole under a name of its own, then links it. Whoever links first wins, and no reader sees
 * half a file.
 */
async function create(
  path: string,
  random: Pick<Random, "bytes">,
  shape = generate(random),
): Promise<LocalSecretsRow> {
  await Deno.mkdir(dirname(path), { recursive: true, mode: FOLDER_MODE });
  const draft = `${path}.${Buffer.from(random.bytes(8)).toString("hex")}`;
  await Deno.writeTextFile(draft, JSON.stringify(shape, null, 2) + "\n", {
    mode: PRIVATE_MODE,
    createNew: true,
  });
  try {
    await Deno.link(draft, path);
    return shape;
  } catch (error) {
    if (!(error instanceof Deno.errors.AlreadyExists)) throw error;
    return (await read(path))!;
  } finally {
    await Deno.remove(draft);
  }
}

function generate(random: Pick<Random, "bytes">): LocalSecretsRow {
  const one = () => Buffer.from(random.bytes(SECRET_BYTES)).toString("base64");
  return { PM_MASTER_KEY: one(), PM_KEY_PEPPER: one(), PM_HASH_KEY: one() };
}

function fromRow(shape: LocalSecretsRow): LocalSecrets {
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
