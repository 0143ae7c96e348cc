/** Runs the `config` commands in this process, against an API on 127.0.0.1. */
import assert from "node:assert/strict";
import { Line, type LineContext, Refused } from "../../../cli/command.ts";
import { readLine } from "../../../cli/read_line.ts";
import { configCommands } from "../../../cli/config/command.ts";
import { typeCommands } from "../../../cli/types/command.ts";
import type { ProcessHost } from "../../../service/host.ts";
import { type Api, type Json, withApi } from "../../routes/api/support.ts";
import { inFolder } from "../../support/folder.ts";
import { listen } from "../../routes/svix/support/api.ts";

export const secretOf = (letter: string): string => `whsec_${letter.repeat(32)}`;

export interface Ran {
  code: number;
  json: Json;
  text: string;
  notices: string[];
}

export class Operator {
  env: Record<string, string> = {};
  requests = 0;
  /** Stands for a person at a terminal. */
  ask: LineContext["ask"];

  constructor(readonly api: Api, public key: string, readonly folder: string) {}

  async call(method: string, path: string, body?: unknown): Promise<Json> {
    const answer = await this.api.call(method, path, { key: this.key, body });
    assert.ok(answer.status < 300, answer.text);
    return answer.body;
  }

  /** @param file the content of the command's argument. An object is written as JSON. */
  async run(words: string, file?: string | Uint8Array | object): Promise<Ran> {
    await using server = listen({ fetch: (request) => (this.requests++, this.api.fetch(request)) });
    const command = [...configCommands, ...typeCommands].find(({ name }) => words.startsWith(name))!;
    const path = `${this.folder}/file`, rest = words.split(" ").slice(2);
    if (file instanceof Uint8Array) await Deno.writeFile(path, file);
    else if (file !== undefined) {
      await Deno.writeTextFile(path, typeof file === "string" ? file : JSON.stringify(file));
    }
    const { values, args } = readLine(command, file === undefined ? rest : [path, ...rest]);
    const env = { ...this.env, PYLOTA_URL: server.serverUrl, PYLOTA_KEY: this.key };
    const ran: Ran = { code: 0, json: null, text: "", notices: [] };
    const host = { env: () => env } as unknown as ProcessHost;
    const line = Object.assign(new Line(values, args, host, { ask: this.ask }), {
      notice: (text: string) => void ran.notices.push(text),
      answer: (json: Json, text: string) => void Object.assign(ran, { json, text }),
    });
    try {
      const code = await command.run(line) ?? 0;
      return { ...ran, code };
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      return { ...ran, code: 1, text: `${error.message} ${error.fix}` };
    }
  }

  async expect(code: number, words: string, file?: string | Uint8Array | object): Promise<Ran> {
    const ran = await this.run(words, file);
    assert.equal(ran.code, code, ran.text);
    return ran;
  }

  /** The same, and no row of the store may change. */
  async expectNoWrite(...args: Parameters<Operator["expect"]>): Promise<Ran> {
    const rows = async (): Promise<string[]> => {
      await this.call("GET", "/v1/branding"); // a key's first use is recorded
      await this.api.idle();
      return await Array.fromAsync(
        this.api.kv.list({ prefix: [] }),
        (row) => `${row.key} ${row.versionstamp}`,
      );
    };
    const before = await rows(), ran = await this.expect(...args);
    assert.deepEqual(await rows(), before);
    return ran;
  }

  async becomePartner(): Promise<void> {
    const { id } = await this.call("POST", "/v1/partners", { name: "Reseller" });
    this.key = (await this.api.key({ level: "partner", partner_id: id })).secret;
  }
}

export const withOperator = (body: (operator: Operator) => Promise<void>, seed = 7): () => Promise<void> =>
  withApi(
    (api) => inFolder(async (folder) => await body(new Operator(api, (await api.key()).secret, folder))),
    { seed },
  );
