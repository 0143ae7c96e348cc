/** An import from a mock of Svix into the in-process service. */
import assert from "node:assert/strict";
import { openApi } from "../../../cli/api.ts";
import { CommandLineError, Line } from "../../../cli/command.ts";
import { readLine } from "../../../cli/read_line.ts";
import { endpointCommands } from "../../../cli/commands/webhooks/endpoints.ts";
import type { ImportOptions } from "../../../cli/import/context.ts";
import { Report } from "../../../cli/import/report.ts";
import { runImport } from "../../../cli/import/run_import.ts";
import { SvixClient } from "../../../cli/import/source/client.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { ratesOf } from "../../../lib/settings/rates.ts";
import type { ProcessHost } from "../../../service/host.ts";
import type { Json } from "../../routes/api/support.ts";
import { listen, succeeded, type SvixApi, withSvixApi } from "../../routes/svix/support/api.ts";
import { type MockApp, type MockEndpoint, MockSvix } from "./mock_svix.ts";
import { lineWith } from "../../support/command_line.ts";

/** Waits are recorded, and take no time. */
export const instantTimers = (waits: number[] = []): Timers =>
  ({ after: (ms: number, run: () => void) => (waits.push(ms), run()) }) as unknown as Timers;

export const JWT_SECRET = "the secret of the old server";

type RunOptions = Partial<ImportOptions> & {
  url?: string;
  token?: string;
  key?: string;
  accept?: string[];
  Client?: typeof SvixClient;
};

export interface Scene {
  api: SvixApi;
  serverUrl: string;
  svix: MockSvix;
  /** Method and path of each request of the last run to the service. */
  requests: string[];
  /** The service stops responding after so many requests of a run. */
  requestsLeft: number;
  /** The report as `--json` prints it, with its `text`. */
  run(options?: RunOptions): Promise<Json>;
  /** Runs a command of `pylota-webhooks endpoints` without output. @returns 2 for a wrong command line */
  pmail(...words: string[]): Promise<number>;
  v1(method: string, path: string, body?: unknown): Promise<Json>;
  /** The imported endpoint as `/v1` shows it. */
  imported(app: MockApp, endpoint: MockEndpoint): Promise<Json>;
}

export function withScene(test: (scene: Scene) => Promise<void>): () => Promise<void> {
  const rates = ratesOf({ PM_REQUESTS_PER_MINUTE: 0 });
  return withSvixApi(async (api) => {
    await using svix = new MockSvix();
    await using server = listen({
      fetch(request) {
        scene.requests.push(`${request.method} ${new URL(request.url).pathname}`);
        if (scene.requestsLeft-- > 0) return api.fetch(request);
        return Promise.resolve(
          Response.json({ error: { code: "unreachable", message: "Down." } }, { status: 503 }),
        );
      },
    });
    const scene: Scene = {
      api,
      svix,
      serverUrl: server.serverUrl,
      requests: [],
      requestsLeft: Infinity,
      async run(
        { url = svix.url, token = svix.token, key = api.token, accept, Client = SvixClient, ...given } = {},
      ) {
        const options = { dryRun: false, adopt: false, enableAnyway: [], overwrite: [], ...given },
          notice = () => {};
        const report = new Report(options.dryRun, accept);
        scene.requests = [];
        await runImport({
          svix: new Client(url, token, { notice, timers: instantTimers() }),
          api: openApi(lineWith({ PYLOTA_URL: server.serverUrl, PYLOTA_KEY: key }, notice), null),
          options,
          report,
          notice,
        });
        return { ...report.toJSON(), text: report.toString() };
      },
      async pmail(...words) {
        const command = endpointCommands.find(({ name }) => name === words.slice(0, 2).join(" "))!;
        const host = { env: () => ({ PYLOTA_URL: server.serverUrl, PYLOTA_KEY: api.token }) };
        try {
          const { values, args } = readLine(command, words.slice(2));
          const line = new Line(values, args, host as unknown as ProcessHost);
          return await command.run(Object.assign(line, { answer() {}, remark() {} })) ?? 0;
        } catch (error) {
          if (error instanceof CommandLineError) return 2;
          throw error;
        }
      },
      async v1(method, path, body) {
        const answer = await api.call(method, `/v1${path}`, { key: api.token, body });
        assert.ok(answer.status < 300, answer.text);
        return answer.body;
      },
      imported: async (app, endpoint) =>
        (await scene.v1("GET", `/tenants/${app.row.id}/webhooks?external_id=${endpoint.row.id}`)).data[0],
    };
    await test(scene);
  }, { rates, svixJwtSecret: JWT_SECRET });
}

export const writesOf = ({ requests }: Scene): string[] =>
  requests.filter((line) => !line.startsWith("GET "));

/** A GET below `/api/v1`. */
export const shown = async ({ api }: Scene, path: string): Promise<Json> =>
  succeeded(await api.svix("GET", path));

export const pathOf = (app: MockApp, endpoint: MockEndpoint): string =>
  `/app/${app.row.id}/endpoint/${endpoint.row.id}`;

export async function assertSettled(scene: Scene, options?: RunOptions): Promise<void> {
  const report = await scene.run(options);
  assert.deepEqual([writesOf(scene), report.changed], [[], false], report.text);
  assert.match(report.text, /Nothing changed\./);
}
