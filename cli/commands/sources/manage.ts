/** `pylota-webhooks sources list`, `show`, `update`, `rotate-url` and `delete`. */
import { parseId } from "../../../lib/ids.ts";
import { MAX_OVERLAP_HOURS } from "../../../lib/limits.ts";
import { openApi } from "../../api.ts";
import { type Command, CommandLineError, type Line, type Option, table } from "../../command.ts";
import { confirmLoss } from "../../service_target.ts";
import { findRejections, rejectionLine } from "../rejections.ts";
import { LIMIT, limitOf } from "../webhooks/common.ts";
import { printSource, SOURCE_OPTIONS, sourceFields, tenantName } from "./common.ts";
import { createSourceCommand } from "./create.ts";
import { findSource, sourcesPath } from "./find_source.ts";

const tenant: Option = { value: "ID", about: "look only in this tenant, by your id or ten_…" };
const ONE_SOURCE = { kind: "api", args: ["SOURCE"], options: { tenant } } as const;

/** The path of the source whose id or name is the argument. @throws Refused unless there is exactly one */
async function sourcePath(line: Line): Promise<string> {
  const given = line.args[0]!, within = line.text("tenant");
  if (parseId("source", given) !== null && within === undefined) return `/v1/sources/${given}`;
  return `/v1/sources/${(await findSource(openApi(line), given, within)).id}`;
}

export const sourceCommands: Command[] = [createSourceCommand, {
  name: "sources list",
  kind: "api",
  summary: "list the sources",
  options: { tenant, limit: LIMIT },
  examples: ["pylota-webhooks sources list"],
  async run(line) {
    const data = await openApi(line).list(sourcesPath(line.text("tenant")), {}, limitOf(line));
    const rows = data.map((one) => [
      ...[one.id, one.name, one.provider, tenantName(one), one.secret_count],
      ...[one.status ?? "-", one.status_reason ?? "-"],
      one.refusals?.reduce((sum: number, { count }: { count: number }) => sum + count, 0) ?? "-",
    ]);
    line.answer(
      { data },
      table(rows, ["ID", "NAME", "PROVIDER", "TENANT", "SECRETS", "STATUS", "REASON", "REFUSED"]),
    );
  },
}, {
  ...ONE_SOURCE,
  name: "sources show",
  summary: "show a source, its URL, its status and its last refusals; SOURCE is its name or id",
  examples: ["pylota-webhooks sources show stripe"],
  async run(line) {
    const api = openApi(line), source = await api.call("GET", await sourcePath(line));
    const rejected = await findRejections(api, source.id);
    const lines = rejected.length > 0 ? ["Its last refusals:", ...rejected.map(rejectionLine)] : [];
    printSource(line, { ...source, rejected }, ...lines);
  },
}, {
  ...ONE_SOURCE,
  name: "sources update",
  summary: "replace a source's secrets or further headers, or change fields of its custom format",
  options: { tenant, ...SOURCE_OPTIONS },
  examples: ["pylota-webhooks sources update stripe --secret-file current.txt --secret-file next.txt"],
  async run(line) {
    const body = await sourceFields(line);
    if (!body.secrets && body.custom === undefined && !body.forward_headers) {
      throw new CommandLineError("give a secret or --custom, or --forward-headers");
    }
    printSource(line, await openApi(line).call("PATCH", await sourcePath(line), body));
  },
}, {
  ...ONE_SOURCE,
  name: "sources rotate-url",
  summary: "give a source a new URL; the old one also works during the overlap",
  options: { tenant, "overlap-hours": { value: "N", about: `0 to ${MAX_OVERLAP_HOURS} (default 24)` } },
  examples: ["pylota-webhooks sources rotate-url stripe --overlap-hours 48"],
  async run(line) {
    const overlap_hours = line.whole("overlap-hours", 0, MAX_OVERLAP_HOURS);
    const source = await openApi(line).call("POST", `${await sourcePath(line)}/rotate-url`, {
      overlap_hours,
    });
    printSource(
      line,
      source,
      "Replace the URL in the provider's webhook settings.",
      overlap_hours === 0 ? "The old URL no longer works." : "Each earlier URL works until its own expiry.",
    );
  },
}, {
  ...ONE_SOURCE,
  name: "sources delete",
  summary: "delete a source that has no endpoints; its events stay",
  examples: ["pylota-webhooks sources delete stripe --yes"],
  async run(line) {
    await confirmLoss(line, "the source's URL and secrets cannot be restored");
    const path = await sourcePath(line), id = path.split("/").at(-1);
    await openApi(line).call("DELETE", path);
    line.answer({ id, deleted: true }, `${id} is deleted`);
  },
}];
