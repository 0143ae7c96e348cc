/** Help for people, made from the commands' descriptions. */
import { type Description, type Option, optionsOf } from "./command.ts";
import { PROGRAM } from "./names.ts";

const KINDS: Record<Description["kind"], string> = {
  service:
    "Run the service (the PM_* variables of .env.example; its data is in ./data unless PM_STORE says otherwise):",
  offline:
    "On the store itself (PM_STORE and the other PM_* variables, as for the service; a service may run beside it):",
  api: "Over the API of a running service (PYLOTA_URL, default http://127.0.0.1:8000, and PYLOTA_KEY):",
  outbox: "On the PostgreSQL of an application (--postgres URL, or PM_OUTBOX):",
  local: "On this machine only:",
};

const TITLE = `${PROGRAM}: run and operate Pylota webhooks`;

// The first screen has its own texts, because the commands' summaries would wrap in a terminal of 80 columns.
const FIRST_STEPS: Readonly<Record<string, string>> = {
  dev: "try the service, with a key and a receiver",
  serve: "run the service",
  doctor: "check everything that a delivery needs",
};

const DAILY_TITLE = "Daily jobs (on the service at PYLOTA_URL, with the API key in PYLOTA_KEY):";
const DAILY_JOBS: Readonly<Record<string, string>> = {
  send: "send an event",
  status: "show incidents and the backlog",
  resend: "send undelivered events again",
  cancel: "cancel deliveries that still wait",
  "endpoints list": "list the endpoints with their status",
  "events trace": "explain why an event has or has not arrived",
  "tenants create": "create a tenant for a customer",
  portal: "print a link to a customer's portal",
  listen: "bring webhooks to a receiver on this machine",
};

/** What each group of commands is for, by the first word of its commands. */
const GROUPS: ReadonlyMap<string, string> = new Map([
  ["endpoints", "create, change and test the URLs that receive events"],
  ["events", "find, explain and erase events"],
  ["types", "register event types, and generate code from them"],
  ["tenants", "create, list and delete your customers"],
  ["keys", "create, rotate and revoke API keys"],
  ["sources", "receive the webhooks of Stripe, GitHub and others"],
  ["outbox", "emit events in your own PostgreSQL transactions"],
  ["config", "keep the service's configuration in a file"],
  ["alerts", "choose who gets an e-mail when an endpoint fails"],
  ["audit", "see who changed what"],
  ["import", "move from Svix"],
  ["dlq", "handle jobs that failed inside the service"],
  ["store", "copy, freeze and compact the service's database"],
  ["secrets", "export and rotate the service's own secrets"],
]);

const EXIT_CODES = "Exit codes: 0 done, 1 refused or failed, 2 the command line is wrong.";

export const isGroup = (word: string): boolean => GROUPS.has(word);

/** What the command prints without arguments. It fits a terminal of 40 lines and 80 columns. */
export function firstScreen(commands: readonly Description[]): string {
  const texts = { ...FIRST_STEPS, ...DAILY_JOBS };
  const width = widthOf(named(texts, commands));
  const linesOf = (part: typeof texts): string[] =>
    named(part, commands).map((command) => row(usageOf(command), width, texts[command.name]!));
  const others = commands.map(({ name }) => name).filter((name) =>
    !(name in texts) && !isGroup(name.split(" ")[0]!)
  );
  const groupWidth = Math.max(...[...GROUPS.keys()].map((name) => name.length));
  return [
    TITLE,
    "",
    "Start:",
    ...linesOf(FIRST_STEPS),
    "",
    DAILY_TITLE,
    ...linesOf(DAILY_JOBS),
    "",
    "Groups of commands:",
    ...[...GROUPS].map(([name, purpose]) => row(name, groupWidth, purpose)),
    "",
    `Other commands: ${others.sort().join(", ")}`,
    "",
    "Add --help to a command for its options, or to a group for its commands.",
    `${PROGRAM} --help lists every command.`,
  ].join("\n");
}

/** Every command, one line each. */
export function overview(commands: readonly Description[]): string {
  return [
    TITLE,
    "",
    ...sections(commands, named(DAILY_JOBS, commands)),
    `Every command takes --json, --env-file FILE, --yes and --help. ${PROGRAM} --version prints the version.`,
    EXIT_CODES,
    `Example: ${PROGRAM} keys create --level platform --json`,
  ].join("\n");
}

/** One group: its commands, one line each, and an example. */
export function groupHelp(group: string, all: readonly Description[]): string {
  const commands = all.filter(({ name }) => name.startsWith(`${group} `));
  return [
    `${PROGRAM} ${group} COMMAND [options]: ${GROUPS.get(group)}`,
    "",
    ...sections(commands, []),
    "Add --help to a command for its options.",
    `Example: ${commands[0]!.examples[0]}`,
  ].join("\n");
}

/** The daily commands under their title, and the others under what they work on. */
function sections(commands: readonly Description[], daily: readonly Description[]): string[] {
  const width = widthOf(commands), byTitle = new Map([[DAILY_TITLE, daily]]);
  for (const [kind, title] of Object.entries(KINDS)) {
    byTitle.set(title, commands.filter((command) => command.kind === kind && !daily.includes(command)));
  }
  return [...byTitle].flatMap(([title, mine]) =>
    mine.length === 0 ? [] : [title, ...mine.map((one) => row(usageOf(one), width, one.summary)), ""]
  );
}

/** One command: its options and examples. */
export function help(command: Description): string {
  const options = Object.entries(optionsOf(command)).map((
    [name, option],
  ) => [flag(name, option), about(option)]);
  const width = Math.max(...options.map(([name]) => name!.length));
  return [
    `${PROGRAM} ${usageOf(command)} [options]: ${command.summary}`,
    "",
    ...command.note === undefined ? [] : [command.note, ""],
    ...options.map(([name, text]) => row(name!, width, text!)),
    "",
    ...command.examples.map((example, i) => `${i === 0 ? "Examples:\n" : ""}  ${example}`),
    "",
    EXIT_CODES,
  ].join("\n");
}

const named = (texts: Readonly<Record<string, string>>, commands: readonly Description[]): Description[] =>
  Object.keys(texts).flatMap((name) => commands.filter((command) => command.name === name));
const row = (name: string, width: number, text: string): string => `  ${name.padEnd(width)}  ${text}`;
const widthOf = (commands: readonly Description[]): number =>
  Math.max(...commands.map((command) => usageOf(command).length));
const usageOf = (command: Description): string => [command.name, ...command.args ?? []].join(" ");
const flag = (name: string, option: Option): string => `--${name}${option.value ? ` ${option.value}` : ""}`;
const about = (option: Option): string =>
  option.about + (option.choices ? `: ${option.choices.join(", ")}` : "") +
  (option.many ? " (may be repeated)" : "");
