/** The command `pylota` as people run it, against a running service and a receiver on this machine. */
import { Buffer } from "node:buffer";
import { createHash, createHmac } from "node:crypto";
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { Webhook } from "standardwebhooks";
import { listenCommand } from "../../../clients/command.ts";
import { RELEASE } from "../../../lib/release.ts";
import { hasNode, requireNode } from "../../../tools/test/nodes.ts";
import { makeMachine } from "../../e2e/install/machine.ts";
import { installNpm, NPM_VERSIONS } from "../../e2e/install/npm_versions.ts";
import {
  commandOf,
  makePlace,
  platformKey,
  Process,
  spawn,
  startService,
} from "../../e2e/process/support/process.ts";
import { ROOT } from "../../support/runtime.ts";
import { needsToolchain, OLD_NODE } from "../../support/toolchains.ts";
import { eventually } from "../../support/within.ts";

const COMMAND = fileURLToPath(new URL("../../../clients/cli/pylota.js", import.meta.url));

/** Starts a program. What is written to `type` are keys. */
function start(program: string, args: string[], cwd: string, env: Record<string, string> = {}) {
  const child = new Deno.Command(program, {
    args,
    cwd,
    env: { npm_config_cache: `${cwd}/npm`, npm_config_update_notifier: "false", ...env },
    stdin: "piped",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const writer = child.stdin.getWriter();
  return {
    process: new Process(child),
    type: (keys: string) => writer.write(new TextEncoder().encode(keys)),
  };
}

/** A receiver as somebody writes it, with the verifier of the standard. */
function startReceiver(secret: () => string) {
  const ids: string[] = [], paths = new Set<string>();
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const { headers, url } = request;
    new Webhook(secret()).verify(await request.text(), Object.fromEntries(headers));
    ids.push(headers.get("webhook-id")!);
    paths.add(new URL(url).pathname);
    return new Response("thank \u001b[2Jyou");
  });
  return { ids, paths, port: server.addr.port, stop: () => server.shutdown() };
}

const secretIn = ({ output }: Process): string => /whsec_[\w+/=]+/.exec(output)?.[0] ?? "";

async function listens(process: Process): Promise<void> {
  await eventually("it listens", () => {
    assert.ok(!process.ended, process.output);
    return secretIn(process) !== "";
  });
}

/** A running service with a tenant of its application, and events for it. */
async function ready(env: Record<string, string>) {
  const origin = `http://localhost:${env.PM_PORT}`, key = await platformKey(env);
  const call = async (method: string, path: string, body: unknown) => {
    const headers = { authorization: `Bearer ${key}`, "content-type": "application/json" };
    const response = await fetch(`${origin}${path}`, { method, headers, body: JSON.stringify(body) });
    const text = await response.text();
    assert.ok(response.ok, text);
    return JSON.parse(text);
  };
  const service = await startService(env);
  await call("PUT", "/v1/tenants/customer_42", { name: "Customer 42" });
  await call("PUT", "/v1/tenants/customer_42/event-types/order.paid", { schema: true, example: {} });
  const send = async (): Promise<string> => {
    const body = { tenant: "customer_42", type: "order.paid", data: { amount: 42.5 } };
    return (await call("POST", "/v1/events", body)).event.id;
  };
  return { origin, key, service, send, call };
}

Deno.test("cli: npx brings it from the service, and keys send an event again", async () => {
  await using place = await makePlace();
  const { origin, key, service, send } = await ready(place.env);
  const receiver = startReceiver(() => secretIn(cli.process));
  // A terminal, which only `script` gives.
  const command = listenCommand({ origin, version: RELEASE }, key, `localhost:${receiver.port}/hook`);
  const cli = start("script", ["-qfec", `${command} --tenant customer_42`, "/dev/null"], place.folder);
  try {
    await listens(cli.process);
    const address = new RegExp(`Listening at ${origin} `);
    assert.match(
      cli.process.output,
      address,
      "the address that was typed, not what the service calls itself",
    );
    const id = await send();
    await eventually("the event arrives", () => receiver.ids.length === 1);
    await cli.type("r");
    await eventually("it arrives again", () => receiver.ids.length === 2);
    await cli.type("1");
    await eventually("and again", () => receiver.ids.length === 3);
    assert.deepEqual(receiver.ids, [id, id, id]);
    await cli.type("q");
    assert.equal((await cli.process.done()).code, 0, cli.process.output);
  } finally {
    await cli.process.end("SIGKILL");
    await service.end("SIGTERM");
    await receiver.stop();
  }
});

Deno.test("cli: the printed npx command runs on npm 10, 11 and 12", { ignore: !hasNode() }, async () => {
  await using place = await makePlace();
  await using _service = await startService(place.env);
  const command = listenCommand(
    { origin: `http://127.0.0.1:${place.env.PM_PORT}`, version: RELEASE },
    "pml_x",
  );
  for (const version of NPM_VERSIONS) {
    const programs = { node: requireNode().path, ...await installNpm(place.folder, version) };
    const machine = await makeMachine(`${place.folder}/${version}`, programs);
    const { stdout } = await machine.expect("sh", ["-c", `${command} --help`], {
      npm_config_cache: machine.home,
    });
    assert.match(stdout, /pylota listen/, version);
  }
});

Deno.test(
  needsToolchain("cli: on Node 22, each event comes once, also over a kill of the service", "old-node"),
  async () => {
    await using place = await makePlace();
    const { origin, key, service: first, send } = await ready(place.env);
    let service = first;
    const receiver = startReceiver(() => secretIn(cli.process));
    const args = [COMMAND, "listen", `${receiver.port}/hook`, "--tenant", "customer_42", "--url", origin];
    const cli = start(OLD_NODE, args, place.folder, { PYLOTA_KEY: key });
    try {
      await listens(cli.process);
      const sent = [await send()];
      await eventually("the first event", () => receiver.ids.length === 1);
      await service.end("SIGKILL");
      service = await startService(place.env);
      sent.push(await send(), await send());
      await eventually("the events after the restart", () => cli.process.output.split("✓ 200").length > 3);
      assert.deepEqual([receiver.ids, [...receiver.paths]], [sent, ["/hook"]]);
      await receiver.stop();
      await send();
      await cli.process.says(/Nobody listens at/);
      assert.match(cli.process.output, /thank \\u001b\[2Jyou/, "control characters are made visible");
      // deno-lint-ignore no-control-regex -- that there is none is the point
      assert.doesNotMatch(cli.process.output, /\u001b/, "no colours where there is no terminal");
      assert.equal((await cli.process.end("SIGTERM")).code, 0, cli.process.output);

      const wrongKey = key.replace(/.$/, (last) => last === "0" ? "1" : "0");
      const wrong = start("node", [...args, "--key", wrongKey], place.folder);
      const refused = await wrong.process.done();
      assert.equal(refused.code, 1);
      assert.match(refused.stderr, /^Cannot authenticate the request/);
    } finally {
      await cli.process.end("SIGKILL");
      await service.end("SIGTERM");
    }
  },
);

Deno.test("cli: both commands listen in a payload version, and forward an event's headers", async () => {
  await using place = await makePlace();
  const { origin, key, service, call } = await ready(place.env), received: unknown[] = [];
  await using _service = service;
  await using receiver = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    received.push([request.headers.get("x-shop"), (await request.json()).data]);
    return new Response();
  });
  await call("PUT", "/v1/payload-versions", { versions: ["v1", "v2"] });
  const args =
    `listen 127.0.0.1:${receiver.addr.port} --url ${origin} --key ${key} --tenant customer_42 --payload-version v1`
      .split(" ");
  await using customers = start(Deno.execPath(), ["run", "-A", COMMAND, ...args], place.folder).process;
  await using operators = spawn("pylota-webhooks", {}, args);
  await Promise.all([customers, operators].map(listens));
  const extras = { headers: { "X-Shop": "7" }, versions: { v1: "old" } };
  await call("POST", "/v1/events", { tenant: "customer_42", type: "order.paid", data: "new", ...extras });
  await eventually("both forward it", () => received.length === 2);
  assert.deepEqual(received, [["7", "old"], ["7", "old"]]);
});

Deno.test("cli: --source forwards the provider's bytes and headers, and a resend is signed anew", async () => {
  await using place = await makePlace();
  const { origin, key, service, call } = await ready(place.env);
  await using _service = service;
  const custom = {
    header: "X-Sig",
    value: "{hex}",
    signs: "{timestamp}.{body}",
    timestamp_header: "X-Time",
    type_header: "X-Type",
  };
  const { url } = await call("POST", "/v1/tenants/ours/sources", {
    name: "shop",
    provider: "custom",
    custom,
    secrets: ["theirs"],
  });
  const bodies = [Buffer.from('\ufeff{ "a": 1.50 }\r\n'), Buffer.from([0xff, 0, 0xe9])];
  const sign = (secret: string, time: string, body: Buffer): string =>
    createHmac("sha256", secret).update(`${time}.`).update(body).digest("hex");
  for (const program of [["node", COMMAND], commandOf("pylota-webhooks")]) {
    const got: { headers: Record<string, string>; body: Buffer }[] = [];
    await using handler = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
      got.push({ headers: Object.fromEntries(request.headers), body: Buffer.from(await request.bytes()) });
      return new Response();
    });
    const command = `'${
      program.join("' '")
    }' listen 127.0.0.1:${handler.addr.port} --tenant ours --source shop`;
    const cli = start("script", ["-qfec", command, "/dev/null"], ROOT, {
      PYLOTA_URL: origin,
      PYLOTA_KEY: key,
    });
    await using process = cli.process;
    await listens(process);
    assert.match(process.output, /as the provider's secret/);
    for (const body of bodies) {
      const time = String(Date.now()),
        headers = { "x-time": time, "x-type": "paid", "x-sig": sign("theirs", time, body) };
      const response = await fetch(origin + new URL(url, origin).pathname, { method: "POST", headers, body });
      assert.equal(response.status, 200, await response.text());
    }
    await eventually("both arrive", () => got.length === 2 && Date.now() > Number(got[1]!.headers["x-time"]));
    await cli.type("1r");
    await eventually("both arrive again", () => got.length === 4);
    assert.deepEqual(got.map(({ body }) => body), [...bodies, ...bodies]);
    for (const { headers, body } of got) {
      assert.deepEqual([headers["x-type"], headers["x-sig"]], [
        "paid",
        sign(secretIn(process), headers["x-time"]!, body),
      ]);
    }
    assert.notEqual(got[3]!.headers["x-time"], got[1]!.headers["x-time"]);
    await cli.type("q");
    await process.done();
  }
});

Deno.test("cli: --replay sends past events and keeps listening, and a dropped repeat names its replay", async () => {
  await using place = await makePlace();
  const { origin, key, service, call } = await ready(place.env);
  await using _service = service;
  const custom = { header: "X-Token", value: "{secret}", id_field: "id" };
  const source = { name: "shop", provider: "custom", custom, secrets: ["theirs"] };
  const { pathname } = new URL((await call("POST", "/v1/tenants/ours/sources", source)).url, origin);
  const post = async (id: string): Promise<string> => {
    const init = { method: "POST", headers: { "x-token": "theirs" }, body: JSON.stringify({ id }) };
    return (await (await fetch(origin + pathname, init)).json()).id;
  };
  const first = await post("a,1");
  await post("b");
  for (const [i, program] of [["node", COMMAND], commandOf("pylota-webhooks")].entries()) {
    const got: string[] = [], tokens = new Set<string | null>();
    await using handler = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
      tokens.add(request.headers.get("x-token"));
      got.push((await request.json()).id);
      return new Response();
    });
    const command = `'${
      program.join("' '")
    }' listen 127.0.0.1:${handler.addr.port} --tenant ours --source shop`;
    const run = (options: string) =>
      start("script", ["-qfec", `${command} ${options}`, "/dev/null"], ROOT, {
        PYLOTA_URL: origin,
        PYLOTA_KEY: key,
      });
    await using refused = run("--replay b --replay unknown").process;
    assert.deepEqual([(await refused.done()).code, got], [1, []]);
    assert.match(refused.output, /Cannot replay "unknown": the source shop has no event/);

    const cli = run("--replay b --replay a,1");
    await using process = cli.process;
    await eventually("both are replayed", () => got.length === 2);
    await post(`new ${i}`);
    await post("a,1");
    await eventually("the repeat is told", () => process.output.includes(`again with --replay ${first}`));
    assert.match(process.output, /dropped a repeat of a,1 \(shop\.event\)/);
    assert.doesNotMatch(process.output, /warning/);
    await cli.type("1");
    await eventually("a key sends a replayed event again", () => got.length === 4);
    assert.deepEqual([got, [...tokens]], [["b", "a,1", `new ${i}`, "b"], [secretIn(process)]]);
    await cli.type("q");
    await process.done();
  }
});

Deno.test("cli: a signature over the URL is made for the local handler's URL", async () => {
  await using place = await makePlace();
  const { origin, key, service, call } = await ready(place.env);
  await using _service = service;
  const source = await call("POST", "/v1/tenants/ours/sources", {
    name: "sms",
    provider: "twilio",
    secrets: ["theirs"],
  });
  const sign = (secret: string, url: string) => createHmac("sha1", secret).update(url).digest("base64");
  const body = '[{"id":"EZ1"}]', query = `bodySHA256=${createHash("sha256").update(body).digest("hex")}`;
  const url = `${origin}${new URL(source.url, origin).pathname}?${query}`;
  const sent = await fetch(url, {
    method: "POST",
    body,
    headers: { "x-twilio-signature": sign("theirs", url) },
  });
  assert.match(await sent.text(), /<Response\/>$/);
  const got: [string, string | null][] = [];
  await using handler = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    got.push([request.url, request.headers.get("x-twilio-signature")]);
    return new Response();
  });
  const target = `http://127.0.0.1:${handler.addr.port}/sms?a=1`;
  const options = "--tenant ours --source sms --replay EZ1 --json".split(" ");
  await using cli =
    start("node", [COMMAND, "listen", target, ...options], ROOT, { PYLOTA_URL: origin, PYLOTA_KEY: key })
      .process;
  await eventually("the event is replayed", () => got.length === 1 && cli.output.includes("\n"));
  const { secret } = JSON.parse(cli.output.split("\n")[0]!);
  assert.deepEqual(got, [[`${target}&${query}`, sign(secret, `${target}&${query}`)]]);
});
