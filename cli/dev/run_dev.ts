/**
 * The command `dev`: the service on 127.0.0.1, ready to try or to test against. It creates local secrets, a key and
 * endpoints that lead to its own receiver, and prints each webhook of any tenant. It never runs in production.
 */
import process from "node:process";
import { tenantOf } from "../../actors/accounts/tenants/tenancy.ts";
import type { FieldError } from "../../lib/errors.ts";
import { parseId } from "../../lib/ids.ts";
import { withDigits } from "../../lib/json/json.ts";
import { stopOnSignal } from "../../lib/runtime/process_end.ts";
import { readSettings } from "../../lib/settings/config.ts";
import { devStatePath } from "../../lib/settings/local_secrets.ts";
import { driverIn } from "../../lib/store/open_store.ts";
import { createService, type Service } from "../../service/create_service.ts";
import type { ProcessHost } from "../../service/host.ts";
import type { TypesFile } from "../types/read_types.ts";
import { applyFile } from "./apply_file.ts";
import { type DevOutput, type Envelope, JSON_OUTPUT, TEXT_OUTPUT } from "./output.ts";
import { DevError, EXAMPLE_EVENT, LocalApi, prepare } from "./prepare.ts";
import { makeReceiver, type Received, RECEIVER_PATH } from "./receiver.ts";
import { makeSignInLink, type SignInLink } from "./sign_in_link.ts";

/** Lines of the log that would bury the webhooks: requests and attempts that went well. */
const SUCCESS = /"event":"(http_request|webhook_attempt)",.*"(code":"ok|result":"succeeded)"/;
/** The start asks for things that may not exist yet, and those responses are no faults. */
const REQUEST = /"event":"http_request"/;

export interface DevOptions {
  json: boolean;
  /** Sends the event of the printed `curl`, once. */
  sendsExample: boolean;
  /** Ends the process when standard input closes, which also happens when its parent is killed. */
  watchesStdin: boolean;
  /** If it has types, an event of any other type is refused, as in production. */
  file: TypesFile | null;
  warn(warnings: readonly FieldError[]): void;
}

/** Resolves once the service is ready. @throws OperatorError, Refused */
export async function runDev(host: ProcessHost, options: DevOptions): Promise<void> {
  const { file } = options, output = options.json ? JSON_OUTPUT : TEXT_OUTPUT, env = host.env();
  const hasTypes = file !== null && (file.config?.sections.includes("types") ?? true);
  const PM_UNKNOWN_TYPES = env.PM_UNKNOWN_TYPES || (hasTypes ? "refuse" : "register");
  const config = readSettings({ ...env, PM_UNKNOWN_TYPES }, host);
  if (config.env === "production") {
    throw new DevError("Cannot start: dev is for PM_ENV=local or test. Use pylota-webhooks serve.");
  }
  if (options.watchesStdin) {
    for (const event of ["end", "error"]) process.stdin.on(event, () => host.process.end(0)).resume();
  }

  // A webhook that arrives during the start waits for its secret, and so is printed after the greeting.
  const secret = Promise.withResolvers<string>();
  const receive = makeReceiver(() => secret.promise, host.now, (request) => show(request, server, output));
  let link: SignInLink | null = null;
  // Receivers on this machine may be dialled: its own, and those that people write.
  const server: Service = await createService(host, { ...config, host: "127.0.0.1", allowLoopback: true }, {
    before: (request) => receive(request) ?? link?.respond(request) ?? null,
    write: (line) => SUCCESS.test(line) || link === null && REQUEST.test(line) || output.log(line),
  });
  stopOnSignal(server, host.process);
  host.cron("sweep", "* * * * *", () => server.sweep());

  const url = `http://127.0.0.1:${server.port}`;
  const state = await prepare(server, {
    receiverUrl: url + RECEIVER_PATH,
    statePath: driverIn(host.storage, config.store).can.file ? devStatePath(config.store) : null,
    hasExampleType: !hasTypes,
    hasExampleTenant: config.env === "local",
  });
  const warnings = file === null ? [] : await applyFile(new LocalApi(server, state.key), file);
  // The receiver's endpoints are older than the file's versions, so they would get the oldest form.
  const payload_version = file?.versions?.at(-1);
  await Promise.all(
    [state.platform_webhook_id, state.webhook_id].map((id) =>
      id && payload_version &&
      new LocalApi(server, state.key).expect("PATCH", `/v1/webhooks/${id}`, { payload_version })
    ),
  );
  if (env.PM_HOST && config.host !== "127.0.0.1") {
    warnings.push({ path: "PM_HOST", message: "has no effect, because dev listens only on 127.0.0.1" });
  }
  options.warn(warnings);
  link = makeSignInLink(server, state.key);
  output.ready({ url, key: state.key, sign_in_url: link.url, ...warnings.length > 0 && { warnings } });
  secret.resolve(state.secret);
  if (!options.sendsExample) return;
  output.notice("Sending that event once, as an example:");
  const sent = await new LocalApi(server, state.key).call("POST", "/v1/events", withDigits(EXAMPLE_EVENT));
  if (!sent.ok) output.error(sent.json.error.message);
}

async function show({ error, body }: Received, { services }: Service, output: DevOutput): Promise<void> {
  if (error !== null) return output.error(`not verified: ${error}`);
  // Somebody may have set the endpoint to send the data alone.
  const value = withDigits(body) as Envelope | null,
    webhook = value?.data === undefined ? { data: value } : value;
  const id = parseId("tenant", webhook.tenant_id), tenant = id && await tenantOf(services.kv, id);
  output.webhook(webhook, tenant?.external_id ?? id);
}
