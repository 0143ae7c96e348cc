/** `pylota-webhooks tenants list`, `delete` and `deletion`. */
import { onOneLine } from "../../clients/cli/text.js";
import { SECOND_MS } from "../../lib/limits.ts";
import { realTimers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { type Api, type Json, openApi, segment } from "../api.ts";
import { type Command, CommandLineError, type Line, table } from "../command.ts";
import { LIMIT, limitOf } from "./webhooks/common.ts";

const POLL_MS = 2 * SECOND_MS;
const WAIT = { wait: { about: "wait until all of its data is removed" } };

const deletionPath = (tenant: string): string => `/v1/tenant-deletions/${segment(tenant)}`;

async function report(line: Line, api: Api, deletion: Json): Promise<void> {
  const id = deletion.tenant_id, waits = (): boolean => line.has("wait") && deletion.status === "running";
  if (waits()) {
    console.error(`${id} is deleted. Waiting until its data is removed, which takes some minutes.`);
  }
  while (waits()) {
    await pause(POLL_MS, realTimers);
    deletion = await api.call("GET", deletionPath(id));
  }
  line.answer(
    deletion,
    deletion.status === "running"
      ? `${id} is deleted, and its data is being removed. Follow it with: pylota-webhooks tenants deletion ${id} --wait`
      : `${id} is deleted, and its data was removed by ${deletion.completed_at}`,
  );
}

export const tenantCommands: Command[] = [
  {
    name: "tenants list",
    kind: "api",
    summary: "list the tenants that your key reaches",
    options: { limit: LIMIT },
    examples: ["pylota-webhooks tenants list"],
    async run(line) {
      const data = await openApi(line).list("/v1/tenants", {}, limitOf(line));
      const rows = data.map((
        { id, external_id, name },
      ) => [id, onOneLine(external_id ?? ""), onOneLine(name)]);
      line.answer({ data }, table(rows, ["ID", "YOUR ID", "NAME"]));
    },
  },
  {
    name: "tenants delete",
    kind: "api",
    summary: "delete a tenant with its events, endpoints and keys",
    args: ["TENANT"],
    options: { yes: { about: "confirm: this cannot be undone" }, ...WAIT },
    examples: [
      "pylota-webhooks tenants delete customer_42 --yes",
      "pylota-webhooks tenants delete ten_01K… --yes --wait",
    ],
    async run(line) {
      if (!line.has("yes")) {
        throw new CommandLineError(
          "--yes is needed: the tenant's events, endpoints and keys cannot be restored",
        );
      }
      const api = openApi(line);
      await report(line, api, await api.call("DELETE", `/v1/tenants/${segment(line.args[0]!)}`));
    },
  },
  {
    name: "tenants deletion",
    kind: "api",
    summary: "show whether a deleted tenant's data is removed",
    args: ["TENANT_ID"],
    options: WAIT,
    examples: ["pylota-webhooks tenants deletion ten_01K… --wait"],
    async run(line) {
      const api = openApi(line);
      await report(line, api, await api.call("GET", deletionPath(line.args[0]!)));
    },
  },
];
