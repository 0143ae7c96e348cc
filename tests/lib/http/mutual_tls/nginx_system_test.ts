/** The service and its commands against a real nginx that demands client certificates, over TLS 1.2 and 1.3. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { expecting, makeApi, makeTenant, TYPE } from "../../../e2e/process/support/api.ts";
import {
  FIRST_KEY,
  makePlace,
  type Process,
  run,
  startService,
} from "../../../e2e/process/support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import { HAS_NGINX, startNginx } from "../../../support/nginx.ts";
import { eventually } from "../../../support/within.ts";
import { inDays, issue } from "./certificates.ts";

const root = issue("root", { isAuthority: true }),
  middle = issue("middle", { issuer: root, isAuthority: true });
const server = issue("localhost", { issuer: root });
const anna = issue("anna", { issuer: middle, isVersion1: true, until: inDays(10) });
const renewed = issue("renewed", { issuer: root, privateKey: anna.privateKey }), stranger = issue("stranger");

/** Each server responds with the protocol and the client's subject. */
async function startServers(folder: string, ports: Record<string, number>): Promise<Process> {
  const servers = Object.entries(ports).map(([protocol, port]) =>
    `server { listen 127.0.0.1:${port} ssl; ssl_protocols ${protocol}; location / { return 200 "$ssl_protocol $ssl_client_s_dn"; } }`
  );
  await Deno.writeTextFile(`${folder}/server.pem`, server.cert + server.key);
  await Deno.writeTextFile(`${folder}/ca.pem`, root.cert);
  return await startNginx(
    folder,
    `ssl_certificate server.pem; ssl_certificate_key server.pem; ssl_session_cache shared:tls:1m;
    ssl_client_certificate ca.pem; ssl_verify_client on; ssl_verify_depth 2;
    ${servers.join("\n")}`,
  );
}

Deno.test("nginx takes deliveries with the client certificate, and each refusal names its cause", {
  ignore: !HAS_NGINX,
}, async () => {
  const ports = { "TLSv1.2": freePort(), "TLSv1.3": freePort() };
  await using place = await makePlace({
    PM_ALLOWED_TARGETS: Object.values(ports).map((port) => `localhost:${port}`).join(),
  });
  await using _nginx = await startServers(place.folder, ports);
  await using service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY),
    tenant = await makeTenant(call, "acme"),
    ids: string[] = [];

  for (const [protocol, port] of Object.entries(ports)) {
    const { id } = await expecting(
      201,
      call("POST", `/v1/tenants/${tenant}/webhooks`, { url: `https://localhost:${port}/`, events: ["*"] }),
    );
    const steps: [tls: unknown, result: string][] = [
      [null, "certificate_chain_incomplete"],
      [{ ca: root.cert }, "client_certificate_required"],
      [{ client_certificate: stranger.cert, client_key: stranger.key }, "client_certificate_rejected"],
      [{ client_certificate: anna.cert + middle.cert, client_key: anna.key }, `${protocol} CN=anna`],
      [{ client_certificate: renewed.cert }, `${protocol} CN=renewed`],
      [{ client_certificate: null }, "client_certificate_required"],
      [{ client_certificate: renewed.key + renewed.cert }, `${protocol} CN=renewed`],
    ];
    for (const [tls, result] of steps) {
      await expecting(200, call("PATCH", `/v1/webhooks/${id}`, { tls }));
      const tested = await expecting(200, call("POST", `/v1/webhooks/${id}/test`));
      assert.equal(tested.cause ?? tested.answer, result, JSON.stringify(tested));
    }
    ids.push(id);
  }

  const plain = { url: `http://localhost:${ports["TLSv1.2"]}/`, events: ["*"], tls: { ca: root.cert } };
  assert.match((await call("POST", `/v1/tenants/${tenant}/webhooks`, plain)).text, /tls: needs an https URL/);

  const env = { ...place.env, PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  const file = `${place.folder}/client.pem`,
    update = ["endpoints", "update", ids[0]!, "--client-certificate", file];
  await Deno.writeFile(file, new X509Certificate(anna.cert).raw);
  assert.match((await run("pylota-webhooks", env, update)).stderr, /is not UTF-8 text.* Convert DER with/s);
  const asNotepadSaves = `\ufeff${(anna.key + anna.cert + middle.cert).replaceAll("\n", "\r\n")}`;
  await Deno.writeTextFile(file, asNotepadSaves);
  await run("pylota-webhooks", env, update);
  const shown = await run("pylota-webhooks", env, ["endpoints", "show", ids[0]!]);
  assert.match(shown.stdout, /client certificate +CN=anna\n +issuer +CN=middle\n/);
  assert.match(shown.stderr, /warning: tls.client_certificate "CN=anna" expires in 10 days/);
  const doctor = await run("pylota-webhooks", place.env, ["doctor", "--skip", "dns"]);
  assert.match(doctor.stdout, /! certificates: .*"CN=anna" expires in 10 days/);
  assert.equal(doctor.stdout.match(/✓ endpoint: /g)?.length, 2, doctor.stdout);

  await expecting(
    201,
    call("POST", `/v1/tenants/${tenant}/owners/o/events`, { type: TYPE, data: { n: "1" } }),
  );
  for (const id of ids) {
    await eventually("the event is delivered", async () => {
      const [last] = (await expecting(200, call("GET", `/v1/webhooks/${id}/deliveries`))).data;
      return last.event_type === TYPE && last.status === "succeeded";
    });
  }
  assert.ok(![service.output, shown.stdout, doctor.stdout].join().includes(anna.key.split("\n")[2]!));
});
