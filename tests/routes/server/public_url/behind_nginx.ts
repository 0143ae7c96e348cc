/** A service process behind a real nginx with TLS, both configured by the blocks of docs/operate/reverse-proxy.md. */
import { FOR_LOOPBACK, type SmtpServer, startSmtp } from "../../../actors/alerts/smtp_server.ts";
import { blocksOf } from "../../../docs/support/blocks.ts";
import { issue } from "../../../lib/http/mutual_tls/certificates.ts";
import { type Call, makeApi } from "../../../e2e/process/support/api.ts";
import { type Env, FIRST_KEY, makePlace, startService } from "../../../e2e/process/support/process.ts";
import { type Receiver, startReceiver } from "../../../e2e/process/support/receiver.ts";
import { SECRETS } from "../../../e2e/process/support/remote_place.ts";
import { assignmentsOf } from "../../../ops/variables.ts";
import { freePort } from "../../../support/free_port.ts";
import { startNginx } from "../../../support/nginx.ts";

export interface Proxied extends AsyncDisposable {
  /** `PM_PUBLIC_URL` */
  base: string;
  folder: string;
  /** For a client's process: the keys, and trust in nginx's certificate. */
  env: Env;
  /** Goes straight to the service, without the base path. */
  call: Call;
  receiver: Receiver;
  smtp: SmtpServer;
}

export async function behindNginx({ strips }: { strips: boolean }): Promise<Proxied> {
  await using used = new AsyncDisposableStack();
  const place = used.use(await makePlace()), { folder } = place, address = `127.0.0.1:${freePort()}`;
  const receiver = used.use(startReceiver()), smtp = used.use(await startSmtp());
  const [settings, location] = (await blocksOf("docs/operate/reverse-proxy.md"))
    .filter(({ mark }) => mark === "in tests/routes/server/public_url/nginx_system_test.ts")
    .map(({ code }) =>
      code.replace("example.com:8443", address).replace(
        ":8000;",
        `:${place.env.PM_PORT}${strips ? "/" : ""};`,
      )
    );
  const server = issue("nginx", { extension: FOR_LOOPBACK }), pem = `${folder}/nginx.pem`;
  await Deno.writeTextFile(pem, server.cert);
  await Deno.writeTextFile(`${folder}/nginx.key`, server.key);
  const tls = "ssl_certificate nginx.pem; ssl_certificate_key nginx.key;";
  const application =
    'location = /app { default_type text/html; return 200 "<link rel=icon href=data:,><iframe></iframe>"; }';
  used.use(await startNginx(folder, `server { listen ${address} ssl; ${tls} ${location} ${application} }`));
  const env = {
    ...SECRETS,
    PM_TRANSFER_KEY: "t".repeat(32),
    DENO_CERT: pem,
    NODE_EXTRA_CA_CERTS: pem,
    SSL_CERT_FILE: pem,
  };
  used.use(
    await startService({
      ...place.env,
      ...env,
      ...Object.fromEntries(assignmentsOf(settings!)),
      PM_ALLOWED_TARGETS: `${receiver.target},${address}`,
      PM_SMTP_URL: smtp.url,
      PM_SVIX_API: "on",
    }),
  );
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY), base = `https://${address}/hooks`;
  return Object.assign(used.move(), { base, folder, env, call, receiver, smtp });
}
