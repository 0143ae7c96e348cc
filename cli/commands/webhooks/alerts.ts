/** `pylota-webhooks alerts …`: who gets e-mail alerts about an endpoint or a tenant. */
import { parseAddress, splitAddresses } from "../../../lib/email_address.ts";
import type { RecipientList } from "../../../routes/api/alert_recipients.ts";
import { openApi, segment } from "../../api.ts";
import { type Command, CommandLineError, type Line, type Option, Refused, table } from "../../command.ts";
import { endpointPath, endpointToRead, IN_SCOPE } from "./common.ts";

const options: Record<string, Option> = {
  endpoint: { value: "ID", about: "of this endpoint: whk_…, or its external id with --tenant" },
  tenant: { value: "ID", about: "of this tenant, for all its endpoints: your id or ten_…" },
};

const changeOptions: Record<string, Option> = { ...IN_SCOPE, ...options };

async function listPath(line: Line, pathOf = endpointPath): Promise<string> {
  const endpoint = line.text("endpoint"), tenant = line.text("tenant");
  if (endpoint !== undefined) {
    return `${await pathOf(line, endpoint)}/alert-recipients`;
  }
  if (tenant === undefined) throw new CommandLineError("--endpoint or --tenant is needed");
  return `/v1/tenants/${segment(tenant)}/alert-recipients`;
}

/** The path of the recipient that the first argument names, by address or id. */
async function recipientPath(line: Line): Promise<string> {
  const path = await listPath(line), name = line.args[0]!;
  const [entry = "", ...more] = splitAddresses(name), parsed = parseAddress(entry);
  if (more.length > 0) throw new CommandLineError("ADDRESS must be one address");
  const { data }: RecipientList = await openApi(line).call("GET", path);
  const found = data.find(({ id, address }) =>
    id === name || "address" in parsed && address === parsed.address
  );
  if (found !== undefined) return `${path}/${found.id}`;
  throw new Refused(
    "alert_recipient_not_found",
    `Cannot find the recipient ${JSON.stringify(name)}.`,
    "`pylota-webhooks alerts list` with the same options shows the addresses.",
  );
}

function show(line: Line, list: RecipientList): void {
  if (!list.email_enabled) line.notice("No e-mail is sent: the service runs without PM_SMTP_URL.");
  const rows = list.data.map(({ id, address, status, failed_at }) => [id, address, status, failed_at]);
  line.answer(list, table(rows, ["ID", "ADDRESS", "STATUS", "LAST FAILURE"]));
}

export const alertCommands: Command[] = [
  {
    name: "alerts list",
    kind: "api",
    summary: "list who gets an e-mail when an endpoint fails, recovers or is disabled",
    options,
    examples: ["pylota-webhooks alerts list --tenant acme"],
    run: async (line) => show(line, await openApi(line).call("GET", await listPath(line, endpointToRead))),
  },
  {
    name: "alerts add",
    kind: "api",
    summary: "add addresses for e-mail alerts; each must confirm by e-mail first",
    args: ["ADDRESSES"],
    options: changeOptions,
    examples: ["pylota-webhooks alerts add ops@example.com,dev@example.com --endpoint whk_01K…"],
    run: async (line) =>
      show(line, await openApi(line).call("POST", await listPath(line), { addresses: line.args })),
  },
  {
    name: "alerts resend",
    kind: "api",
    summary: "send an address another confirmation e-mail",
    args: ["ADDRESS"],
    options: changeOptions,
    examples: ["pylota-webhooks alerts resend ops@example.com --tenant acme"],
    run: async (line) => show(line, await openApi(line).call("POST", `${await recipientPath(line)}/resend`)),
  },
  {
    name: "alerts remove",
    kind: "api",
    summary: "remove an address from e-mail alerts",
    args: ["ADDRESS"],
    options: changeOptions,
    examples: ["pylota-webhooks alerts remove ops@example.com --tenant acme"],
    async run(line) {
      const path = await recipientPath(line), id = path.split("/").at(-1);
      await openApi(line).call("DELETE", path);
      line.answer({ id, deleted: true }, `${id} is removed`);
    },
  },
];
