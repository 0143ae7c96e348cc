/** Runs command lines in this process, against an API on a local socket. */
import { runCommand, type Runtime } from "../../../../cli/run.ts";
import { denoHost } from "../../../../runtimes/deno/host.ts";
import type { Site } from "../../../actors/accounts/deletion/support.ts";
import type { World } from "../../../support/world.ts";
import type { Json } from "../../../routes/api/support.ts";
import { asService } from "../../../support/command_line.ts";
import { within } from "../../../support/within.ts";

export interface Output {
  code: number;
  out: string;
  err: string;
}

/** @param text its words are separated by spaces @param ask stands for a person at a terminal */
export async function runLine(
  env: Record<string, string>,
  text: string,
  ask?: Runtime["ask"],
  invocation?: string,
): Promise<Output> {
  const output = { code: -1, out: "", err: "" }, { log, error } = console;
  console.log = (line) => output.out += `${line}\n`;
  console.error = (line) => output.err += `${line}\n`;
  try {
    await within(
      text,
      runCommand(text === "" ? [] : text.split(" "), {
        version: "test",
        environment: (variables) => ({ storage: denoHost().storage, env: () => ({ ...variables, ...env }) }),
        host: (variables) => ({ ...denoHost(), env: () => ({ ...variables, ...env }) }),
        ask,
        invocation,
        end: (code) => output.code = code,
      }),
    );
    return output;
  } finally {
    Object.assign(console, { log, error });
  }
}

export interface Terminal extends AsyncDisposable {
  url: string;
  run(text: string, key?: string): Promise<Output>;
  json(text: string, key?: string): Promise<Json>;
}

export function terminalFor(respond: (request: Request) => Promise<Response>, defaultKey: string): Terminal {
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => asService(await respond(request)),
  );
  const url = `http://127.0.0.1:${server.addr.port}`;
  const run: Terminal["run"] = (text, key = defaultKey) =>
    runLine({ PYLOTA_URL: url, PYLOTA_KEY: key }, text);
  return {
    url,
    run,
    async json(text, key) {
      const { out, err } = await run(`${text} --json`, key);
      return JSON.parse(out || err);
    },
    [Symbol.asyncDispose]: () => server.shutdown(),
  };
}

/** A terminal for the API of a world with virtual time. */
export const terminalIn = (w: World, site: Site): Terminal =>
  terminalFor(async (request) => {
    // Virtual time must not run while the body is on the socket.
    const { url, method, headers } = request, body = method === "GET" ? null : await request.text();
    return await w.done(site.fetch(new Request(url, { method, headers, body })));
  }, site.token);
