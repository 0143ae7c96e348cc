/** One user's shell, with a folder, a service and a receiver. It records the outcome of each call of the script. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { requireNode } from "../../../../../tools/test/nodes.ts";
import { freePort } from "../../../../support/free_port.ts";
import { PINNED_PYTHON } from "../../../../support/toolchains.ts";
import { eventually } from "../../../../support/within.ts";
import { type Env, FIRST_KEY, Process, statusOf } from "../../../process/support/process.ts";
import type { Expectation, Outcome } from "../compare/outcome.ts";
import type { Build } from "./build.ts";
import { Receiver, SECRET } from "./receiver.ts";

const TERMINAL = fileURLToPath(new URL("terminal.py", import.meta.url));

export interface Mode {
  json: boolean;
  terminal: boolean;
}

export interface CallOptions extends Expectation {
  env?: Env;
  /** What is typed or piped before the input ends. */
  input?: string;
  /** In place of `pylota-webhooks`. It gets no `--json`. */
  program?: string;
  /** Variables to set from the first match in standard output. */
  saves?: Record<string, RegExp>;
}

/** A command that runs until it has seen enough, or until it is stopped. */
export interface Running {
  process: Process;
  /** Waits for its end, and records it. @param lines only these lines of its output are compared */
  end(signal?: Deno.Signal, lines?: RegExp): Promise<Outcome>;
}

// deno-lint-ignore no-explicit-any
export type Json = any;

export class Session implements AsyncDisposable {
  readonly receiver: Receiver = new Receiver();
  /** The shell's variables. */
  readonly env: Env = {};
  scene = "";
  readonly #outcomes: Outcome[] = [];
  /** Each value that was set or saved. The outcomes show its variable's name instead. */
  readonly #names = new Map<string, string>();
  readonly #processes: Process[] = [];

  constructor(
    readonly build: Build,
    readonly previous: Build,
    readonly mode: Mode,
    readonly folder: string,
  ) {}

  async open(): Promise<void> {
    mkdirSync(`${this.folder}/bin`, { recursive: true });
    const node = requireNode().path;
    for (
      const [name, { main }] of Object.entries({ "pylota-webhooks": this.build, previous: this.previous })
    ) {
      const script = `#!/bin/sh\nexec '${node}' '${main}' "$@"\n`;
      writeFileSync(`${this.folder}/bin/${name}`, script, { mode: 0o755 });
    }
    Object.assign(this.env, {
      PATH: [`${this.folder}/bin`, dirname(node), dirname(PINNED_PYTHON), Deno.env.get("PATH")].join(":"),
      NODE_COMPILE_CACHE: Deno.env.get("NODE_COMPILE_CACHE") ?? `${dirname(this.folder)}/compiled`,
      TZ: "UTC",
    });
    this.set({
      HOME: this.folder,
      RECEIVER: await this.receiver.listen(),
      SECRET,
      VERSION: this.build.version,
    });
  }

  set(variables: Env): void {
    Object.assign(this.env, variables);
    for (const [name, value] of Object.entries(variables)) this.#names.set(value, `$${name}`);
  }

  write(file: string, content: string | object): void {
    writeFileSync(`${this.folder}/${file}`, typeof content === "string" ? content : JSON.stringify(content));
  }

  /** Starts `serve` on the folder's store. Later calls go to that service. */
  async serve(settings: Env = {}): Promise<Running> {
    const port = freePort();
    this.set({ PYLOTA_URL: `http://127.0.0.1:${port}`, PYLOTA_KEY: FIRST_KEY });
    Object.assign(this.env, {
      PM_STORE: "pm.db",
      PM_PORT: String(port),
      PM_FIRST_KEY: FIRST_KEY,
      PM_ALLOWED_TARGETS: new URL(this.env.RECEIVER!).host,
      PM_REQUESTS_PER_MINUTE: "1000000",
      ...settings,
    });
    const service = this.start("serve", { grows: true, varies: /^(port|pid|instance|isolate)$/ });
    await eventually("the service is ready", async () => {
      assert.ok(!service.process.ended, service.process.output);
      return await statusOf(`${this.env.PYLOTA_URL}/ready`) === 200;
    });
    return service;
  }

  /** Runs a line of a shell, which begins with the command's arguments. */
  run(line: string, options: CallOptions = {}): Promise<Outcome> {
    return this.start(line, { input: "", ...options }).end();
  }

  /** Without `input`, standard input stays open until the command has ended. */
  start(line: string, { env, input, program, saves = {}, ...expectation }: CallOptions = {}): Running {
    const typed = program ? `${program} ${line}` : line + (this.mode.json ? " --json" : "");
    const shell = ["sh", "-c", `exec ${program ? "" : "pylota-webhooks "}${typed}`];
    const [first, ...args] = this.mode.terminal ? [PINNED_PYTHON, "-IS", TERMINAL, ...shell] : shell;
    const hasInput = input !== "" || this.mode.terminal;
    const child = new Deno.Command(first!, {
      args,
      cwd: this.folder,
      clearEnv: true,
      env: { ...this.env, ...env },
      stdin: hasInput ? "piped" : "null",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    const process = new Process(child), writer = hasInput ? child.stdin.getWriter() : undefined;
    this.#processes.push(process);
    // The command may end without reading its input.
    if (input) writer?.write(new TextEncoder().encode(input)).catch(() => {});
    if (input !== undefined) writer?.close().catch(() => {});
    const end = async (signal?: Deno.Signal, lines = /^/): Promise<Outcome> => {
      const { code, ...output } = await (signal ? process.end(signal) : process.done(`${typed} ends`));
      if (input === undefined) await writer?.close().catch(() => {});
      for (const [name, pattern] of Object.entries(saves)) {
        this.set({ [name]: pattern.exec(output.stdout)?.[0] ?? `no-${name}` });
      }
      const kept = (text: string): string => text.split("\n").filter((line) => lines.test(line)).join("\n");
      const streams = { stdout: kept(output.stdout), stderr: kept(output.stderr) };
      return this.record(typed, { ...expectation, failed: code !== 0, result: { exit: code }, streams });
    };
    return { process, end };
  }

  record(name: string, outcome: Omit<Outcome, "call">): Outcome {
    const first = `${this.scene}${this.mode.terminal ? " (terminal)" : ""}: ${name}`;
    const isTaken = (call: string): boolean => this.#outcomes.some((one) => one.call === call);
    let call = first;
    for (let n = 2; isTaken(call); n++) call = `${first} (${n})`;
    this.#outcomes.push({ ...outcome, call });
    return this.#outcomes.at(-1)!;
  }

  /** Waits for this many different requests at a path of the receiver, and records all of them. */
  async requests(path: string, count: number, expectation: Expectation = {}): Promise<void> {
    await eventually(`${count} requests at ${path}`, () => this.receiver.at(path).length >= count);
    const name = `the requests at ${path}${this.mode.json ? " after --json" : ""}`;
    this.record(name, { ...expectation, failed: false, result: this.receiver.at(path) });
  }

  /** Calls the API without recording it. Variables in the path and the body are replaced. */
  async api(method: string, path: string, body?: object): Promise<Json> {
    const expand = (text: string): string => text.replace(/\$([A-Z_]+)/g, (_, name) => this.env[name]!);
    const response = await fetch(this.env.PYLOTA_URL + expand(path), {
      method,
      headers: { authorization: `Bearer ${FIRST_KEY}`, "content-type": "application/json" },
      body: body && expand(JSON.stringify(body)),
    });
    const text = await response.text();
    assert.ok(response.ok, `${method} ${path}: ${text}`);
    return text && JSON.parse(text);
  }

  /** Waits until an endpoint has this many recorded attempts, so that the next call does not race them. */
  async attempts(endpoint: string, count: number): Promise<void> {
    await eventually(
      `${count} attempts at ${endpoint}`,
      async () => (await this.api("GET", `/v1/webhooks/${endpoint}/deliveries`)).data.length >= count,
    );
  }

  get outcomes(): Outcome[] {
    const values = [...this.#names.keys()].sort((a, b) => b.length - a.length).map(RegExp.escape);
    const pattern = new RegExp(`(?:${values.join("|")})(?!\\d)`, "g");
    const named = <T>(value: T): T =>
      value && JSON.parse(JSON.stringify(value).replace(pattern, (text) => this.#names.get(text)!));
    return this.#outcomes.map((one) => ({ ...one, result: named(one.result), streams: named(one.streams) }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#processes.map((process) => process.end("SIGKILL")));
    await this.receiver[Symbol.asyncDispose]();
  }
}
