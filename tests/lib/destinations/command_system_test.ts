/** A `destination` through `pylota-webhooks endpoints`. */
import assert from "node:assert/strict";
import { json, pmail } from "../../cli/support.ts";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { KEY, SECRETS } from "./kinds/aws.ts";

Deno.test("commands: a destination is created, shown and changed, and no output has its credentials", async () => {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  await using _service = await startService(place.env);
  const env = {
    ...place.env,
    PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}`,
    PYLOTA_KEY: FIRST_KEY,
    PYLOTA_TOKEN: KEY.session_token,
  };
  const file = `${place.folder}/secret.txt`, queue = receiver.url("/123456789012/orders");
  await Deno.writeTextFile(file, `\ufeff${KEY.secret_access_key}\r\n`);
  const sqs = ["--destination", "sqs"],
    key = ["--access-key-id", KEY.access_key_id, "--secret-access-key-file", file];
  const create = [
    "endpoints",
    "create",
    "--all-tenants",
    ...sqs,
    "--queue-url",
    queue,
    "--region",
    "eu-west-1",
  ];
  const made = await json(env, [...create, ...key, "--session-token-env", "PYLOTA_TOKEN"]);
  assert.deepEqual(made.destination, {
    kind: "sqs",
    queue_url: queue,
    region: "eu-west-1",
    endpoint_url: null,
  });

  const changed = await json(env, [
    "endpoints",
    "update",
    made.id,
    ...key,
    "--session-token-env",
    "PYLOTA_TOKEN",
    "--region",
    "",
    "--queue-url",
    `${queue}-2`,
  ]);
  assert.deepEqual([changed.url, changed.destination.region], [`${queue}-2`, "us-east-1"]);
  const shown = await pmail(env, "endpoints", "show", made.id),
    tested = await pmail(env, "endpoints", "test", made.id);
  assert.match(shown.stdout, /^destination +sqs\nqueue url +http.*orders-2\nregion +us-east-1$/m);
  assert.match(tested.stdout + tested.stderr, /neither the service's acknowledgement/);
  assert.equal(receiver.arrivals[0]!.headers["x-amz-security-token"], KEY.session_token);

  const kindless = await pmail(env, "endpoints", "create", ...key),
    keyless = await pmail(env, ...create);
  assert.match(kindless.stderr, /--access-key-id needs --destination/);
  assert.match(keyless.stderr, /destination\.access_key_id.*is required/);
  const output = JSON.stringify([made, changed, shown, tested, kindless, keyless]);
  assert.deepEqual(SECRETS.filter((secret) => output.includes(secret)), []);
});
