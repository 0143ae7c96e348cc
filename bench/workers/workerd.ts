/** The service in workerd as the benchmark starts it: its own bundle, or the one under Cloudflare's limits. */
import { mintKey } from "../../lib/api_key_text.ts";
import { realRandom } from "../../lib/runtime/ports.ts";
import { type Call, makeApi } from "../../tests/e2e/process/support/api.ts";
import { statusOf } from "../../tests/e2e/process/support/process.ts";
import { freePort } from "../../tests/support/free_port.ts";
import { eventually } from "../../tests/support/within.ts";
import { writeWorkerdConfig } from "../../tools/workers/workerd_config.ts";
import { workerdProgram } from "../../tools/workers/workerd_program.ts";
import wrangler from "../../wrangler.json" with { type: "json" };
import { spawn, stop } from "../children.ts";
import { NO_LIMITS } from "../http/session.ts";
import { createEventType } from "../http/tenants.ts";
import { serviceEnv } from "../serve.ts";

export interface Running extends AsyncDisposable {
  child: Deno.ChildProcess;
  port: number;
  /** V8's inspector. */
  inspectorPort: number;
  /** With a platform key. */
  call: Call;
}

/** On a new store in `dir`, with the benchmark's event type. @param origin the receiver's */
export async function startWorkerd(
  script: string,
  dir: string,
  origin: string,
  inspect = false,
): Promise<Running> {
  const folder = await Deno.makeTempDir({ dir }), key = mintKey("test", realRandom).text;
  const port = freePort(), inspectorPort = freePort();
  const env = { ...serviceEnv("", origin), ...NO_LIMITS, PM_FIRST_KEY: key };
  const args = writeWorkerdConfig(folder, {
    script,
    wrangler,
    address: `127.0.0.1:${port}`,
    dataFolder: `${folder}/objects`,
    variables: Object.keys(env),
    reachable: ["127.0.0.1/32"],
  });
  if (inspect) args.push(`--inspector-addr=127.0.0.1:${inspectorPort}`);
  const child = spawn({ command: workerdProgram(), args, env });
  void child.stdout.pipeTo(new WritableStream()).catch(() => {});
  await eventually("workerd is ready", async () => await statusOf(`http://127.0.0.1:${port}/ready`) === 200);
  const call = makeApi(port, key);
  await createEventType(call);
  return { child, port, inspectorPort, call, [Symbol.asyncDispose]: () => stop(child, "SIGKILL") };
}
