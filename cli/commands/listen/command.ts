/**
 * `listen` brings webhooks to a receiver on this machine. It fetches them with the code of the customers' `pylota listen`,
 * or with `--secret` takes the deliveries of an endpoint.
 */
import { Refused as ServiceRefusal } from "../../../clients/cli/service.js";
import { formatOf, Mistake, serviceOf, targetOf } from "../../../clients/cli/settings.js";
import { type Command, CommandLineError, type Line, type Option, Refused } from "../../command.ts";
import { FROM_ENDPOINT_OPTIONS, listenToEndpoint } from "./from_endpoint.ts";
import { agreedConnection, refuseSettingConflict } from "../../target_conflict.ts";

const FROM_SERVICE_OPTIONS: Record<string, Option> = {
  tenant: { value: "ID", about: "whose events, by your id or ten_… (default: the tenant of your key)" },
  events: { value: "A,B", about: "event types, such as order.*,invoice.paid (default: all)" },
  channels: { value: "A,B", about: "only events in one of these channels" },
  source: { value: "NAME", about: "only this source's events, with the provider's bytes and headers" },
  replay: {
    value: "ID",
    about: "first send this past event, by our id or its event_id (a provider's id)",
    many: true,
  },
  body: { value: "FORM", about: "as an endpoint's setting", choices: ["envelope", "data"] },
  "svix-headers": { value: "SWITCH", about: "as an endpoint's setting", choices: ["on", "off"] },
  "payload-version": { value: "NAME", about: "as an endpoint's setting (default: the last)" },
  url: { value: "URL", about: "the service (default PYLOTA_URL)" },
  key: { value: "SECRET", about: "an API key with events:read (default PYLOTA_KEY)" },
  token: { value: "SECRET", about: "a token from the portal instead of a key (default PYLOTA_TOKEN)" },
};

export const listenCommand: Command = {
  name: "listen",
  kind: "local",
  summary: "bring webhooks to a receiver on this machine; TARGET is its port or URL",
  args: ["[TARGET]"],
  options: {
    ...FROM_SERVICE_OPTIONS,
    count: { value: "N", about: "stop after this many webhooks" },
    ...FROM_ENDPOINT_OPTIONS,
  },
  examples: [
    "pylota-webhooks listen localhost:3000/hook --tenant customer_42",
    "pylota-webhooks listen localhost:3000/stripe --source stripe --replay evt_1Nq8",
    "pylota-webhooks listen localhost:3000/hook --secret @secret.txt --port 9000",
  ],
  async run(line) {
    const hasSecret = line.all("secret").length > 0, count = line.whole("count", 1, 1_000_000) ?? Infinity;
    const stray = Object.keys(hasSecret ? FROM_SERVICE_OPTIONS : FROM_ENDPOINT_OPTIONS).find((name) =>
      name in line.values
    );
    if (stray !== undefined) {
      throw new CommandLineError(`--${stray} ${hasSecret ? "cannot be combined with" : "needs"} --secret`);
    }
    try {
      const [given] = line.args, target = given === undefined ? undefined : targetOf(given);
      if (hasSecret) return await listenToEndpoint(line, target?.href, count);
      if (target === undefined) throw new CommandLineError("TARGET is needed, such as localhost:3000/hook");
      await listenToService(line, target, count);
    } catch (error) {
      const { message } = error as Error;
      if (error instanceof Mistake) throw new CommandLineError(message);
      if (error instanceof ServiceRefusal) {
        throw new Refused("listen_refused", message, "Then run this again.");
      }
      throw error;
    }
  },
};

function serviceIn(line: Line): ReturnType<typeof serviceOf> {
  const { values, env } = line;
  if (values.url ?? values.key ?? values.token ?? env.PYLOTA_TOKEN) {
    if (!values.url) refuseSettingConflict(line, "PYLOTA_URL", "service");
    if (!(values.key ?? values.token ?? env.PYLOTA_TOKEN)) {
      refuseSettingConflict(line, "PYLOTA_KEY", "API key");
    }
    return serviceOf(values, env, (text) => line.remark(`warning: ${text}`));
  }
  const { prefix, key } = agreedConnection(line);
  return serviceOf({ ...values, url: prefix, key }, {});
}

async function listenToService(line: Line, target: URL, count: number): Promise<void> {
  const { listen } = await import("../../../clients/cli/listen.js");
  const service = serviceIn(line);
  line.flushRemarks();
  await listen({
    target,
    service,
    events: line.text("events") ?? "*",
    channels: line.text("channels"),
    replay: line.all("replay"),
    format: formatOf({
      source: line.text("source"),
      body: line.text("body"),
      "svix-headers": line.text("svix-headers"),
      "payload-version": line.text("payload-version"),
    }),
    count,
    json: line.json,
  });
}
