/**
 * Calls one of Svix's SDKs in another language. A program in `drivers/` reads one call a line, such as
 * `["endpoint", "get", "app_1", "ep_1"]`, finds the method by reflection, and converts the arguments to the SDK's models.
 * It prints `{"result": …}` as the SDK parsed it, `{"error": "…", "status": 404}`, or `{"missing": true}` for a method
 * that the SDK lacks. Names are compared without case and underscores.
 */
import assert from "node:assert/strict";
import type { Json } from "../../../api/support.ts";
import { Process } from "../../../../e2e/process/support/process.ts";
import { eventually } from "../../../../support/within.ts";

export class Driver implements AsyncDisposable {
  /** The calls that the SDK lacks. */
  readonly missing = new Set<string>();
  readonly #process: Process;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  #calls = 0;

  /** @param serverUrl every driver requires it, because an SDK's default is Svix's cloud */
  constructor([program, ...args]: [string, ...string[]], serverUrl: string, token: string) {
    const env = { SVIX_SERVER_URL: serverUrl, SVIX_TOKEN: token };
    const child = new Deno.Command(program, { args, env, stdin: "piped", stdout: "piped", stderr: "piped" })
      .spawn();
    this.#process = new Process(child);
    this.#input = child.stdin.getWriter();
  }

  /**
   * @param name `endpoint.update|upsert` calls the first of these methods that the SDK has
   * @throws Error with the response's `status`, if the SDK throws
   */
  readonly call = async (name: string, ...args: unknown[]): Promise<Json> => {
    const [resource, ...methods] = name.toLowerCase().split(/[.|]/);
    for (const method of methods) {
      const { result, error, status, missing } = await this.#exchange(
        JSON.stringify([resource, method, ...args]),
      );
      if (error !== undefined) throw Object.assign(new Error(`${name}: ${error}`), { status });
      if (!missing) return result;
    }
    this.missing.add(name);
  };

  async #exchange(line: string): Promise<Json> {
    const index = this.#calls++;
    await this.#input.write(new TextEncoder().encode(`${line}\n`));
    const reply = await eventually(`the reply to ${line}`, () => {
      assert.ok(!this.#process.ended, this.#process.output);
      return this.#process.output.match(/^\{.*\n/gm)?.[index];
    });
    return JSON.parse(reply);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#input.abort();
    await this.#process[Symbol.asyncDispose]();
  }
}
