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

const DAILY_TITLE = "Daily jobs (on the service at PYLOTA_URL, with the API key in PYLOTA_KEY):";
const DAILY_JOBS = [
  "send",
  "status",
  "resend",
  "endpoints list",
  "events trace",
  "tenants create",
  "portal",
  "listen",
];

const EXIT_CODES = "Exit codes: 0 done, 1 refused or failed, 2 the command line is wrong.";

/** Every command, one line each. */
export function overview(commands: readonly Description[]): string {
  const width = Math.max(...commands.map((command) => usageOf(command).length));
  const lines = [`${PROGRAM}: run and operate Pylota webhooks`, ""];
  const daily = DAILY_JOBS.flatMap((name) => commands.filter((command) => command.name === name));
  const sections = new Map([[DAILY_TITLE, daily]]);
  for (const [kind, title] of Object.entries(KINDS)) {
    sections.set(title, commands.filter((command) => command.kind === kind && !daily.includes(command)));
  }
  for (const [title, mine] of sections) {
    if (mine.length === 0) continue;
    lines.push(title, ...mine.map((command) => `  ${usageOf(command).padEnd(width)}  ${command.summary}`));
    lines.push("");
  }
  lines.push(
    `Every command takes --json, --env-file FILE, --yes and --help. ${PROGRAM} --version prints the version.`,
    EXIT_CODES,
    `Example: ${PROGRAM} keys create --level platform --json`,
  );
  return lines.join("\n");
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
    ...options.map(([name, text]) => `  ${name!.padEnd(width)}  ${text}`),
    "",
    ...command.examples.map((example, i) => `${i === 0 ? "Examples:\n" : ""}  ${example}`),
    "",
    EXIT_CODES,
  ].join("\n");
}

const usageOf = (command: Description): string => [command.name, ...command.args ?? []].join(" ");
const flag = (name: string, option: Option): string => `--${name}${option.value ? ` ${option.value}` : ""}`;
const about = (option: Option): string =>
  option.about + (option.choices ? `: ${option.choices.join(", ")}` : "") +
  (option.many ? " (may be repeated)" : "");
