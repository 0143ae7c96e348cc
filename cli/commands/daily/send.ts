/** `send`: sends one event. Its data goes out as it was written, so numbers keep their digits (O3). */
import { fstatSync } from "node:fs";
import { isForUnknownType } from "../../../actors/event_types/catalogue.ts";
import { PRIORITIES } from "../../../lib/events/priority.ts";
import type { Traced } from "../../../routes/api/events/trace.ts";
import { nullIfRefused, openApi } from "../../api.ts";
import { type Command, CommandLineError, Refused } from "../../command.ts";
import { bodyWithData, readData, readOlderForms } from "../../files/event_data.ts";
import { entriesOf } from "../../option_warnings.ts";
import { headersOf } from "../webhooks/options/header_options.ts";

/** The service would reject it as a type, and report that as an incident. */
const LOOKS_LIKE_DATA = /^\s*[{[@]|^-$/;

export const sendCommand: Command = {
  name: "send",
  kind: "api",
  summary: "send an event; DATA is JSON, @FILE, or - for standard input",
  args: ["TENANT", "TYPE", "[DATA]"],
  options: {
    file: { value: "FILE", about: "read DATA from this file (default DATA: {})" },
    id: {
      value: "ID",
      about: "your own id of the event; a repeat is not sent twice, and other data is refused",
    },
    owner: { value: "OWNER", about: "what the event happened to, such as an order; its events are numbered" },
    channels: { value: "A,B", about: "the event's channels" },
    header: { value: "'N: V'", about: "a header for each request of this event", many: true },
    "payload-version": { value: "NAME=DATA", about: "the data in an older payload version", many: true },
    priority: { value: "LEVEL", about: "low lets other events go first", choices: PRIORITIES },
  },
  examples: [
    `pylota-webhooks send customer_42 order.paid '{"order_id":"1001"}'`,
    "pylota-webhooks send customer_42 order.paid --file order.json --id paid-1001 --owner order-1001",
  ],
  async run(line) {
    const [tenant, type] = line.args;
    if (LOOKS_LIKE_DATA.test(type!)) throw new CommandLineError("give TENANT and TYPE before DATA");
    const data = await readData(line, line.args[2]) ?? defaultData(), api = openApi(line);
    const fields = {
      tenant,
      type,
      event_id: line.text("id"),
      owner: line.text("owner"),
      channels: line.list("channels"),
      headers: entriesOf("header", headersOf(line, "header")),
      priority: line.text("priority"),
    };
    const body = bodyWithData(fields, data, await readOlderForms(line));
    const sent = await api.call("POST", "/v1/events", body).catch(explainUnknownType);
    const { id } = sent.event;
    if (sent.duplicate) return line.answer(sent, `${id} has this --id already, so nothing was sent`);
    line.answer(sent, `${id} accepted: ${type} for ${tenant}`);
    line.warn(sent.warnings);
    if (line.json) return;
    // A mistyped tenant is created, and has no endpoint.
    const trace: Traced | null = await api.call("GET", `/v1/events/${id}/trace`).catch(nullIfRefused);
    const receivers = trace?.endpoints.filter(({ matched }) => matched);
    if (receivers === undefined || receivers.some(({ scope }) => scope === "tenant")) return;
    line.notice(
      receivers.length > 0
        ? "Only your endpoints for all customers receive it."
        : `warning: no endpoint of ${tenant} receives it. See why: pylota-webhooks events trace ${id}`,
    );
  },
};

/** The service's advice names a route, where a command is at hand. */
function explainUnknownType(error: unknown): never {
  if (!(error instanceof Refused) || !isForUnknownType(error.message)) throw error;
  const fix = "Correct its name, or register the type with pylota-webhooks types push FILE.";
  throw new Refused(error.code, error.message, fix, error.details);
}

/** Reading unasked could hang, or take the input of a shell loop. Ignoring the input would send an empty event. */
function defaultData(): string {
  if (hasPipedInput()) throw new CommandLineError("give DATA: - reads standard input, and '{}' is no data");
  return "{}";
}

function hasPipedInput(): boolean {
  try {
    const input = fstatSync(0);
    return input.isFIFO() || input.isFile() && input.size > 0;
  } catch {
    return false; // standard input is closed, or a console that cannot be examined
  }
}
