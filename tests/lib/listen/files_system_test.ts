/** A process can open only so many files, and each connection is one. */
import assert from "node:assert/strict";
import { SKIPPABLE } from "../../../actors/doctor/finding.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import { receiver } from "../http/support.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { commandOf, FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { ROOT } from "../../support/runtime.ts";
import { eventually, within } from "../../support/within.ts";
import { Line } from "./server.ts";

Deno.test("connections: more than the process can open files for do not end the service", async () => {
  const [program, ...args] = commandOf("start", { entry: "tests/lib/listen/few_files.ts", openFiles: 400 });
  const child = new Deno.Command(program!, {
    args,
    cwd: ROOT,
    stdout: "piped",
    stderr: "null",
  }).spawn();
  const lines: Line[] = [];
  try {
    const output = child.stdout.getReader();
    const { value } = await within("the server listens", output.read());
    const port = Number(new TextDecoder().decode(value));
    const connect = async (text: string) => {
      const line = await Line.open(port);
      lines.push(line);
      await line.send(text).catch(() => {}); // it may be over already
      return line;
    };
    // While it listens anew, a connection is refused.
    for (let i = 0; i < 600; i++) await connect("GET / HT").catch(() => {});
    await eventually("somebody else is answered", async () => {
      const line = await connect("GET / HTTP/1.1\r\nHost: a\r\n\r\n").catch(() => null);
      const answer = line?.until(/well$/).then(() => true, () => false) ?? false;
      return await inTime(Promise.resolve(answer), SECOND_MS, false, realTimers); // one that nobody takes waits for ever
    });
    await output.cancel();
  } finally {
    for (const line of lines) line.close();
    child.kill("SIGKILL");
    await within("the process ends", child.status);
  }
});

Deno.test("connections: with few open files, receivers that hang leave the API its share", async () => {
  await using rx = await receiver(() => {});
  await using place = await makePlace({ PM_ALLOWED_TARGETS: `127.0.0.1:${rx.port}` });
  await using service = await startService(place.env, { openFiles: 256 });
  await service.says(
    /"open_files_limit_low","limit":256,"needed":9750,"max_attempts":29,"max_connections":25/,
  );
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY);
  const doctor = await call("POST", "/v1/platform/doctor", { skip: SKIPPABLE });
  assert.match(doctor.text, /may open only 256 files/);
  for (let t = 0; t < 10; t++) {
    const tenant = await makeTenant(call, `tenant-${t}`);
    for (let i = 0; i < 6; i++) await makeEndpoint(call, tenant, `http://127.0.0.1:${rx.port}/${t}/${i}`);
    for (const n of "12345") {
      await expecting(201, call("POST", "/v1/events", { tenant, type: TYPE, data: { n } }));
    }
  }
  await rx.arrived(10);
  const lines: Line[] = [];
  try {
    while (lines.length < 20) {
      const line = await Line.open(Number(place.env.PM_PORT));
      lines.push(line);
      await line.send("GET /health HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
      await line.until(/"status":"ok"/);
    }
    assert.doesNotMatch(service.output, /EMFILE/);
  } finally {
    for (const line of lines) line.close();
    await service.end("SIGKILL");
  }
});
