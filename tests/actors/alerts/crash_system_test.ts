/** The service as a process with a real SMTP server: the commands, the doctor, and kill -9 while an alert is sent. */
import assert from "node:assert/strict";
import { FAILURES_TO_TELL } from "../../../actors/delivery/endpoints/notices.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, run, startService } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually, within } from "../../support/within.ts";
import { PASSWORD, startSmtp } from "./smtp_server.ts";

Deno.test("an alert that was being sent at kill -9 arrives once, and before its recovery", async () => {
  let status = 502;
  await using receiver = startReceiver(() => status);
  await using smtp = await startSmtp();
  await using place = await makePlace({
    PM_SMTP_URL: smtp.url,
    PM_ALLOWED_TARGETS: receiver.target,
    PM_RETRY_SCHEDULE: "none",
    PM_METRICS: "open",
    PM_LOG: "debug",
  });
  const { env } = place, call = makeApi(env.PM_PORT!, FIRST_KEY);
  await using first = await startService(env);
  assert.match(
    (await call("GET", "/metrics")).text,
    /^alert_emails_total\{kind="alert",result="failed"\} 0$/m,
  );
  const tenant = await makeTenant(call, "acme"),
    { id } = await makeEndpoint(call, tenant, receiver.url("/in"));
  const pmail = (...args: string[]) =>
    run(
      "pylota-webhooks",
      { ...env, PYLOTA_URL: `http://127.0.0.1:${env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY },
      args,
    );
  const emit = () => expecting(201, call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" } }));

  assert.match(
    (await pmail("alerts", "add", "Ops <OPS@example.com>", "--endpoint", id)).stdout,
    /ops@example\.com +pending/,
  );
  const { text } = await eventually("the confirmation arrives", () => smtp.received[0]);
  await (await fetch(/http\S+confirm\S+/.exec(text!)![0], { method: "POST" })).text();

  const asked = Promise.withResolvers<void>();
  smtp.recipient = () => (asked.resolve(), new Promise(() => {}));
  for (let i = 0; i < FAILURES_TO_TELL; i++) await emit();
  await within("the alert is being sent", asked.promise);
  await first.end("SIGKILL");
  smtp.recipient = () => 250;
  status = 204;
  await using second = await startService(env);
  await emit();
  assert.match((await pmail("doctor", "--skip", "dns,endpoints")).stdout, /✓ smtp: .* accepts the login/);
  await second.says(/alert_email_sent.*recovered/);
  assert.match((await call("GET", "/metrics")).text, /^alert_emails_total\{kind="alert",result="sent"\} 2$/m);
  assert.deepEqual(smtp.received.slice(1).map(({ subject }) => subject!.split(":")[0]), [
    "Webhook endpoint is failing",
    "Webhook endpoint has recovered",
  ]);
  assert.equal((await pmail("alerts", "remove", "OPS@example.com", "--endpoint", id)).code, 0);
  assert.equal((await second.end("SIGTERM")).code, 0);
  for (const secret of [PASSWORD, "ops@"]) assert.ok(!(first.output + second.output).includes(secret));
});
