/** moto with signature checks on, MinIO, and boto3 to set them up and read them. `.ci/install aws` installs all three. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { cacheFolder } from "../../../../tools/test/cache.ts";
import type { Json } from "../../../e2e/process/support/api.ts";
import { type Env, Process, spawnUnread, statusOf } from "../../../e2e/process/support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import { ROOT } from "../../../support/runtime.ts";
import { eventually, within } from "../../../support/within.ts";

const BIN = join(cacheFolder(), "aws", "bin");
export const HAS_AWS_SERVERS = existsSync(join(BIN, "moto_server")) && existsSync(join(BIN, "minio"));

export const REGION = "eu-west-1";
/** moto's account. */
export const ACCOUNT = "123456789012";
/** The name of MinIO's encryption key. */
export const KMS_KEY = "orders-key";
/** No program looks for this machine's credentials, or for an update. */
const OFFLINE = {
  AWS_EC2_METADATA_DISABLED: "true",
  AWS_CONFIG_FILE: "/dev/null",
  AWS_SHARED_CREDENTIALS_FILE: "/dev/null",
  MINIO_UPDATE: "off",
};

export interface AccessKey {
  access_key_id: string;
  secret_access_key: string;
}

export interface Server {
  url: string;
  /** It may do everything. */
  key: AccessKey;
  call(service: string, method: string, input?: Json): Promise<Json>;
}

function startSdk(stack: AsyncDisposableStack): (client: Json, method: string, input: Json) => Promise<Json> {
  const child = new Deno.Command(join(BIN, "python"), {
    args: [join(ROOT, "tests/lib/destinations/aws/sdk.py")],
    clearEnv: true,
    env: OFFLINE,
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  const calls = child.stdin.getWriter(),
    results = child.stdout.pipeThrough(new TextDecoderStream()).getReader();
  stack.defer(async () => {
    await calls.close();
    await within("boto3 ends", child.status);
    await results.cancel();
  });
  return async (client, method, input) => {
    await calls.write(new TextEncoder().encode(`${JSON.stringify({ client, method, input })}\n`));
    let line = "";
    while (!line.endsWith("\n")) {
      const { value } = await within(`boto3 calls ${method}`, results.read());
      assert.ok(value !== undefined, "boto3 ended");
      line += value;
    }
    const { result, error } = JSON.parse(line);
    assert.equal(error, undefined);
    return result;
  };
}

async function start(
  stack: AsyncDisposableStack,
  [name, ...args]: string[],
  env: Env,
  ready: string,
): Promise<void> {
  const server = stack.use(new Process(spawnUnread([join(BIN, name!), ...args], { ...OFFLINE, ...env })));
  await eventually(`${name} is ready`, async () => {
    assert.ok(!server.ended, server.output);
    return await statusOf(ready) === 200;
  });
}

/** Creates a user of moto with this policy, in three calls. */
export async function createUser({ call }: Server, UserName: string, policy: Json): Promise<AccessKey> {
  await call("iam", "create_user", { UserName });
  await call("iam", "put_user_policy", {
    UserName,
    PolicyName: "only",
    PolicyDocument: JSON.stringify(policy),
  });
  const { AccessKey: key } = await call("iam", "create_access_key", { UserName });
  return { access_key_id: key.AccessKeyId, secret_access_key: key.SecretAccessKey };
}

export const allowing = (Action: string): Json => ({
  Version: "2012-10-17",
  Statement: [{ Effect: "Allow", Action, Resource: "*" }],
});

export async function startServers(
  folder: string,
): Promise<{ moto: Server; minio: Server } & AsyncDisposable> {
  await using stack = new AsyncDisposableStack();
  const sdk = startSdk(stack);
  const serverAt = (port: number, key: AccessKey): Server => {
    const server: Server = {
      url: `http://127.0.0.1:${port}`,
      key,
      call: (service_name, method, input = {}) =>
        sdk(
          {
            service_name,
            endpoint_url: server.url,
            region_name: REGION,
            aws_access_key_id: server.key.access_key_id,
            aws_secret_access_key: server.key.secret_access_key,
          },
          method,
          input,
        ),
    };
    return server;
  };
  const motoPort = freePort(), minioPort = freePort();
  const moto = serverAt(motoPort, { access_key_id: "unchecked", secret_access_key: "unchecked" });
  const minio = serverAt(minioPort, {
    access_key_id: "minio-root-user",
    secret_access_key: "minio/root+secret",
  });
  // moto checks signatures and policies from its fourth call on.
  const motoEnv = { INITIAL_NO_AUTH_ACTION_COUNT: "3", MOTO_PORT: String(motoPort) };
  const minioEnv = {
    MINIO_ROOT_USER: minio.key.access_key_id,
    MINIO_ROOT_PASSWORD: minio.key.secret_access_key,
    MINIO_SITE_REGION: REGION,
    MINIO_KMS_SECRET_KEY: `${KMS_KEY}:${btoa("k".repeat(32))}`,
    MINIO_BROWSER: "off",
    HOME: folder,
  };
  const data = join(folder, "minio"), address = new URL(minio.url).host;
  await Promise.all([
    start(
      stack,
      ["moto_server", "-H", "127.0.0.1", "-p", String(motoPort)],
      motoEnv,
      `${moto.url}/moto-api/`,
    ),
    start(
      stack,
      ["minio", "server", "--address", address, data],
      minioEnv,
      `${minio.url}/minio/health/cluster`,
    ),
  ]);
  moto.key = await createUser(moto, "administrator", allowing("*"));
  const running = stack.move();
  return { moto, minio, [Symbol.asyncDispose]: () => running.disposeAsync() };
}
