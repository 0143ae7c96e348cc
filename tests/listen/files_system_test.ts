/** A process can open only so many files, and each connection is one. */
import { SECOND_MS } from "../../lib/limits.ts";
import { realTimers } from "../../lib/runtime/ports.ts";
import { inTime } from "../../lib/runtime/waits.ts";
import { commandOf } from "../process/support/process.ts";
import { ROOT } from "../support/runtime.ts";
import { eventually, within } from "../support/within.ts";
import { Line } from "./server.ts";

Deno.test("connections: more than the process can open files for do not end the service", async () => {
  const child = new Deno.Command("sh", {
    args: [
      "-c",
      'ulimit -n 400 && exec "$@"',
      "sh",
      ...commandOf("start", { entry: "tests/listen/few_files.ts" }),
    ],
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
