/** The first minutes: `deno task dev`, then the curl that it prints, and the delivery is seen verified. */
import assert from "node:assert/strict";
import { type Env, makePlace, type Process, spawn } from "../../e2e/process/support/process.ts";
import { eventually, runProgram, within } from "../../support/within.ts";

/** Starts `deno task dev` and waits for what it prints. */
async function startDev(env: Env): Promise<{ process: Process; curl: string; receiver: string }> {
  const process = spawn("dev", env);
  const found = await eventually("it greets", () => {
    assert.ok(!process.ended, process.output);
    const curl = /^curl .*$/m.exec(process.output)?.[0];
    const receiver = /verified, at (\S+)/.exec(process.output)?.[1];
    return curl !== undefined && receiver !== undefined && { process, curl, receiver };
  }).catch(async (error) => {
    await process.end("SIGKILL");
    throw new Error(`${error.message}\n${process.output}`);
  });
  return found;
}

/** Runs the printed line in a shell, verbatim; answers the id of the event it caused. */
async function runCurl(line: string): Promise<string> {
  const { code, stdout, stderr } = await runProgram("sh", ["-c", line]);
  assert.equal(code, 0, stdout + stderr);
  return JSON.parse(stdout).event.id;
}

async function receivedAt(receiver: string, id: string) {
  return await eventually(`${id} is at the receiver`, async () => {
    const response = await fetch(receiver, { headers: { accept: "application/json" } });
    const { data } = await response.json();
    return data.find((row: { webhook_id: string }) => row.webhook_id === id);
  });
}

/** A receiver that somebody writes on this machine needs no setting. */
async function deliversToLocalhost(curl: string): Promise<void> {
  const [, origin, key] = /(http\S+)\/v1\/events .*Bearer (\w+)/.exec(curl)!;
  const arrived = Promise.withResolvers<string | null>();
  const own = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    arrived.resolve(request.headers.get("webhook-id"));
    return new Response(null, { status: 204 });
  });
  try {
    const made = await fetch(`${origin}/v1/tenants/customer_42/webhooks`, {
      method: "POST",
      headers: { authorization: `Bearer ${key}`, "content-type": "application/json" },
      body: JSON.stringify({ url: `http://localhost:${own.addr.port}/hook`, events: ["order.paid"] }),
    });
    assert.equal(made.status, 201, await made.text());
    const id = await runCurl(curl);
    assert.equal(await within("the delivery arrives", arrived.promise), id);
  } finally {
    await own.shutdown();
  }
}

async function signsIn(link: string): Promise<void> {
  const open = async (url: string | URL, cookie = ""): Promise<Response> => {
    const response = await fetch(url, { redirect: "manual", headers: { cookie } });
    await response.body?.cancel();
    return response;
  };
  assert.doesNotMatch(link, /pmk_/);
  for (const wrong of [`${link}x`, link.split("?")[0]!]) assert.equal((await open(wrong)).status, 403);
  const { headers } = await open(link), cookie = headers.get("set-cookie")!.split(";")[0];
  const home = (await open(new URL(headers.get("location")!, link), cookie)).headers.get("location");
  assert.equal(home, "/console/platform");
  assert.equal((await open(new URL(home, link), cookie)).status, 200);
}

Deno.test("dev --json: prints only JSON lines, the first with url and key", async () => {
  await using process = spawn("dev", { PM_ENV: "test", PM_LOG: "debug" }, [
    "--json",
    "--port=0",
    "--example",
  ]);
  await process.says(/"amount":42\.50/);
  const { stdout } = await process.end("SIGINT");
  const [ready, ...rest] = stdout.trim().split("\n").map((line) => JSON.parse(line));
  assert.match(`${ready.url} ${ready.key}`, /^http:\/\/127\.0\.0\.1:\d+ pmk_test_/);
  assert.deepEqual(rest.map(({ tenant, webhook }) => [tenant, webhook.type]), [[
    "customer_42",
    "order.paid",
  ]]);
});

Deno.test("dev: the printed curl causes a delivery that the receiver shows verified, on this start and the next", async () => {
  await using place = await makePlace();
  const first = await startDev({ ...place.env, PM_LOG: "info" });
  try {
    assert.match(first.process.output, /^export PYLOTA_KEY=pmk_test_/m);
    const row = await receivedAt(first.receiver, await runCurl(first.curl));
    assert.deepEqual([row.verified, row.error], [true, null]);
    assert.match(row.body, /"amount":42\.50/, "numbers keep their text");
    await first.process.says(
      /^✓ verified {2}order\.paid {2}\{"order_id":"ord_1001","amount":42\.50/m,
    );
    assert.doesNotMatch(first.process.output, /"code":"ok"|"succeeded"/, "nothing buries that line");
    const page = await (await fetch(first.receiver)).text();
    assert.match(page, /✓ verified[^]*42\.50/);
    await deliversToLocalhost(first.curl);
    await runCurl(first.curl.replace("customer_42", "another"));
    await first.process.says(/^✓ verified .* for another$/m);
    await signsIn(/console: (\S+)/.exec(first.process.output)![1]!);
  } finally {
    const { code } = await first.process.end("SIGINT");
    assert.equal(code, 0, first.process.output);
  }
  const notes = `${place.env.PM_STORE}.dev.json`;
  assert.equal(
    (await Deno.stat(notes)).mode! & 0o777,
    0o600,
    "the key and the secret are for this user alone",
  );

  // Another port, or any free one: the endpoint follows, and the key stays.
  for (const PM_PORT of ["0", place.env.PM_PORT!]) {
    const { process, curl, receiver } = await startDev({ ...place.env, PM_PORT });
    try {
      assert.equal(/Bearer (\S+)'/.exec(curl)![1], /Bearer (\S+)'/.exec(first.curl)![1]);
      assert.equal((await receivedAt(receiver, await runCurl(curl))).verified, true);
    } finally {
      await process.end("SIGINT");
    }
  }

  // The notes are gone, or the store is: both are made anew.
  for (const gone of [notes, place.env.PM_STORE!]) {
    await Deno.remove(gone);
    const { process, curl, receiver } = await startDev(place.env);
    try {
      assert.equal((await receivedAt(receiver, await runCurl(curl))).verified, true);
    } finally {
      await process.end("SIGINT");
    }
  }
});

Deno.test("dev: refuses to run in production", async () => {
  await using place = await makePlace();
  const key = (fill: number) => btoa(String.fromCharCode(...new Uint8Array(32).fill(fill)));
  const secrets = { PM_MASTER_KEY: key(1), PM_KEY_PEPPER: key(2), PM_HASH_KEY: key(3) };
  await using process = spawn("dev", { ...place.env, ...secrets, PM_ENV: "production" });
  const { code, stderr } = await process.done();
  assert.equal(code, 1);
  assert.match(stderr, /^Cannot start: dev is for PM_ENV=local/);
});
