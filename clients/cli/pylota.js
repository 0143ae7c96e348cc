#!/usr/bin/env node
// The command `pylota`: reads what was typed, and runs it.
import process from "node:process";
import { parseArgs } from "node:util";
import { listen } from "./listen.js";
import { formatOf, Mistake, serviceOf, targetOf } from "./settings.js";

const VERSION = "0.0.0-release";

const HELP = `Usage: pylota listen TARGET [options]

Brings webhooks to a receiver on this machine. Each is the same request that an endpoint gets, so your
receiver needs no public address. TARGET: 3000, localhost:3000/hook or a URL.

Options:
  --key KEY         an API key with events:read     (or PYLOTA_KEY)
  --token TOKEN     instead: a token of the portal  (or PYLOTA_TOKEN)
  --tenant ID       whose events, by our id or yours. A key of one tenant need not say it
  --events TYPES    such as order.*,invoice.paid. Default: all
  --channels NAMES  only events with one of these, such as project_7,eu
  --source NAME     only this source's events, with the provider's bytes and headers
  --replay ID       first send this past event, by our id or its event_id. May be repeated
  --body FORM       envelope, or data for the event's data alone
  --svix-headers V  on or off: also svix-id, svix-timestamp and svix-signature
                    The default of both is what a new endpoint of the tenant gets
  --payload-version NAME
                    the payload version, if the service has any. Default: the last
  --url URL         the service. Default: where npx got this command (or PYLOTA_URL)
  --json            print JSON lines: first the secret, then each webhook
  --help, --version

Keys while it listens: r sends the last event again, 1 to 9 the one with that number, q quits.
It ends with 0 when you quit, with 1 when the service refuses, with 2 when the command is wrong.
`;

const OPTIONS = {
  key: { type: "string" },
  token: { type: "string" },
  tenant: { type: "string" },
  events: { type: "string", multiple: true },
  channels: { type: "string", multiple: true },
  source: { type: "string" },
  replay: { type: "string", multiple: true },
  body: { type: "string" },
  "svix-headers": { type: "string" },
  "payload-version": { type: "string" },
  url: { type: "string" },
  json: { type: "boolean" },
  help: { type: "boolean", short: "h" },
  version: { type: "boolean" },
};

async function main(args) {
  const { values, tokens, positionals: [command, target, ...more] } = parse(args);
  if (values.help) return void process.stdout.write(HELP);
  if (values.version) return void process.stdout.write(`${VERSION}\n`);
  if (command !== "listen") {
    throw new Mistake(
      command === undefined ? "Say what to do: pylota listen 3000" : `There is no command ${command}.`,
    );
  }
  if (target === undefined) throw new Mistake("Say where your receiver is, such as: pylota listen 3000");
  if (more.length > 0) throw new Mistake(`One target is enough. What is ${more[0]}?`);
  const warn = (text) => {
    const notice = `warning: ${text}`;
    process.stderr.write(`${values.json ? JSON.stringify({ notice }) : notice}\n`);
  };
  const repeated = tokens.find(({ kind, name, value = true }) =>
    kind === "option" && !OPTIONS[name].multiple && value !== values[name]
  );
  if (repeated) throw new Mistake(`--${repeated.name} is given more than once, but takes one value.`);
  const empty = tokens.find(({ kind, value }) => kind === "option" && value?.trim() === "");
  if (empty) throw new Mistake(`--${empty.name} is empty. Check the shell variable that should fill it.`);
  await listen({
    target: targetOf(target),
    service: serviceOf(values, process.env, warn),
    events: values.events?.join(",") ?? "*",
    channels: values.channels?.join(","),
    replay: values.replay,
    format: formatOf(values),
    json: values.json,
  });
}

function parse(args) {
  try {
    return parseArgs({ args, options: OPTIONS, allowPositionals: true, tokens: true });
  } catch (error) {
    throw new Mistake(error.message);
  }
}

main(process.argv.slice(2)).then(() => process.exit(0), (error) => {
  const isMistake = error instanceof Mistake;
  process.stderr.write(`${error.message}\n${isMistake ? "pylota --help shows the usage.\n" : ""}`);
  process.exit(isMistake ? 2 : 1);
});
