/** `NAME_FILE`, in the service's settings and in commands. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { Line } from "../../../cli/command.ts";
import { SERVICE_FILE_SETTINGS } from "../../../lib/settings/setting_files.ts";
import { mintKey } from "../../../lib/api_key_text.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { parseConfig } from "../../support/settings.ts";
import { denoHost } from "../../../runtimes/deno/host.ts";
import { makePlace, type Place } from "../../e2e/process/support/process.ts";

const keyOf = (byte: number): string => Buffer.alloc(32, byte).toString("base64");
const KEY = keyOf(255);

function fileWith({ folder }: Place, content: string | Uint8Array): string {
  const path = Deno.makeTempFileSync({ dir: folder });
  Deno.writeFileSync(path, Buffer.from(content));
  return path;
}

Deno.test("NAME_FILE: every secret and URL means the same from a file", async () => {
  await using place = await makePlace();
  const values: Record<string, string> = {
    PM_STORE: "postgres://a:b@db.example.com/store",
    PM_OUTBOX: "postgres://a:b@db.example.com/one,postgres://a:b@db.example.com/two",
    PM_MASTER_KEY: keyOf(1),
    PM_MASTER_KEY_NEXT: keyOf(2),
    PM_KEY_PEPPER: keyOf(3),
    PM_HASH_KEY: keyOf(4),
    PM_FIRST_KEY: mintKey("live", realRandom).text,
    PM_TRANSFER_KEY: "t".repeat(40),
    PM_EGRESS_PROXY: "http://a:b@proxy.example.com:3128",
    PM_SMTP_URL: "smtps://a:b@mail.example.com",
    PM_OIDC_CLIENT_SECRET: "o".repeat(40),
    PM_SVIX_JWT_SECRET: "j".repeat(40),
  };
  const others = {
    PM_ENV: "production",
    PM_OIDC_ISSUER: "https://id.example.com",
    PM_OIDC_CLIENT_ID: "hooks",
    PM_OIDC_ADMINS: "ops",
    PM_SMTP_FROM: "a@example.com",
    PM_API_HOST: "api.example.com",
  };
  const files = SERVICE_FILE_SETTINGS.map((
    name,
  ) => [`${name}_FILE`, fileWith(place, `${values[name]!.replace(",", "\n")}\n`)]);
  const shown = (env: Record<string, string>): string => {
    const config = parseConfig({ ...others, ...env });
    return JSON.stringify(
      [config, Object.values(config.secrets).map((secret) => secret!.bytes)],
      (name, value) => name === "logins" || name === "credential" ? undefined : value,
    );
  };
  assert.equal(shown(Object.fromEntries(files)), shown(values));
});

Deno.test("NAME_FILE: a file is read as editors and shells save it", async () => {
  await using place = await makePlace();
  const generated = JSON.stringify(
    { PM_MASTER_KEY: KEY, PM_KEY_PEPPER: keyOf(1), PM_HASH_KEY: keyOf(2) },
    null,
    2,
  );
  for (
    const content of [
      KEY,
      `\uFEFF${KEY}\r\n`,
      `\n"${KEY}" \r\n\r\n`,
      generated,
    ]
  ) {
    const { masterKey } =
      parseConfig({ PM_MASTER_KEY: "", PM_MASTER_KEY_FILE: fileWith(place, content) }).secrets;
    assert.equal(masterKey!.bytes.toBase64(), KEY);
  }
});

Deno.test("NAME_FILE: a fault is named, without the secret and without advice to generate one", async () => {
  await using place = await makePlace();
  const table: [path: string, message: RegExp, more?: Record<string, string>][] = [
    [fileWith(place, KEY), /PM_MASTER_KEY and PM_MASTER_KEY_FILE are both set/, { PM_MASTER_KEY: KEY }],
    [`${place.folder}/absent`, /absent, which does not exist/],
    [place.folder, /which is a folder/],
    [fileWith(place, "\uFEFF\r\n"), /which is empty/],
    [fileWith(place, `${KEY}\n${KEY}`), /which has 2 lines/],
    [fileWith(place, `PM_MASTER_KEY=${KEY}`), /NAME=value.*--env-file/],
    [fileWith(place, Buffer.from(KEY, "base64")), /is not UTF-8 text/],
    [fileWith(place, Buffer.from(KEY, "utf16le")), /encoding may be UTF-16.* Save it as UTF-8/],
    [fileWith(place, `${KEY}\x1A`), /has a control character/],
    [fileWith(place, "a".repeat(70_000)), /has more than 65536 bytes/],
    [KEY, /The value itself belongs in PM_MASTER_KEY/],
  ];
  for (const [path, message, more] of table) {
    assert.throws(
      () => parseConfig({ PM_ENV: "production", PM_MASTER_KEY_FILE: path, ...more }),
      (error: Error) => {
        assert.match(error.message, message);
        return !error.message.includes(KEY.slice(-3)) && !error.message.includes("openssl");
      },
    );
  }
  assert.throws(() => parseConfig({ PM_MASTER_KEY_PATH: "./key" }), /did you mean PM_MASTER_KEY_FILE\?/);
});

Deno.test("NAME_FILE: a command and the service each read only the files that they use", async () => {
  await using place = await makePlace();
  const absent = `${place.folder}/absent`;
  const env = { PYLOTA_KEY_FILE: fileWith(place, "pmk_x\n"), PM_MASTER_KEY_FILE: absent };
  const line = new Line({}, [], { ...denoHost(), env: () => env });
  assert.equal(line.env.PYLOTA_KEY, "pmk_x");
  assert.throws(() => line.env.PM_MASTER_KEY, /does not exist/);
  assert.deepEqual(parseConfig({ PYLOTA_KEY_FILE: absent }).warnings, []);
});
