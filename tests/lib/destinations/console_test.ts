/** The console shows and changes an endpoint with a `destination`, and never shows its credentials. */
import assert from "node:assert/strict";
import { responding } from "./chat/support.ts";
import { Visitor } from "../../routes/console/support.ts";
import { jsonError, SECRETS } from "./kinds/aws.ts";
import sqs from "./kinds/sqs.ts";
import { withEndpoint } from "./support.ts";
import { followed } from "../../routes/console/endpoint/support.ts";

Deno.test(
  "console: a queue's pages name the missing IAM action and no credential, and an edit keeps the destination",
  withEndpoint(sqs, {}, async ({ api, key, made, path, call, respond, send, attempts }) => {
    respond(({ headers }) => responding(400, jsonError("AccessDenied", JSON.stringify(headers))));
    await send();
    const visitor = new Visitor(api), page = `/console/endpoints/${made.id}`, [{ id }] = await attempts();
    await visitor.signIn(key);
    const attempt = await followed(visitor, `${page}/deliveries/${id}`);
    assert.deepEqual([attempt.text.includes("sqs:SendMessage"), attempt.text.includes('data-copy="curl"')], [
      true,
      false,
    ]);
    for (
      const tab of ["", `/deliveries/${id}`, "/settings", "/settings/request", "/settings/transformation"]
    ) {
      const { status, text } = await followed(visitor, page + tab);
      assert.deepEqual([status, SECRETS.filter((secret) => text.includes(secret))], [200, []], tab);
    }
    const saved = await visitor.post(`${page}/settings`, {
      queue_url: made.url,
      secret_access_key: "",
      description: "Orders",
    });
    assert.equal(saved.status, 303, saved.text);
    assert.partialDeepStrictEqual(await call("GET", path), {
      description: "Orders",
      destination: made.destination,
    });
    respond(() => sqs.accepted);
    assert.equal((await call("POST", `${path}/test`)).status, "succeeded");
  }),
);
