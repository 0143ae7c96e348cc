/** The script: a user's calls, which are made once with each release. */
import { sampled } from "../../../../support/sizes.ts";
import type { Mode, Session } from "../run/session.ts";
import { alertRules } from "./alert_rules.ts";
import { clients } from "./clients.ts";
import { configurationFile } from "./configuration_file.ts";
import { dailyCommands } from "./daily_commands.ts";
import { integrationCommands } from "./integration_commands.ts";
import { operatorCommands } from "./operator_commands.ts";
import { outboxSql } from "./outbox.ts";

export interface Part {
  /** Each mode has a session of its own. */
  modes: readonly Mode[];
  play(session: Session): Promise<void>;
}

/** Each command runs with and without `--json`, and with and without a terminal. The long tier also combines the two. */
export const EVERY_MODE: readonly Mode[] = [
  { json: false, terminal: false },
  { json: true, terminal: false },
  { json: false, terminal: true },
  ...sampled([], [{ json: true, terminal: true }]),
];
const IN_SCRIPTS: readonly Mode[] = EVERY_MODE.filter(({ terminal }) => !terminal);
const ONCE: readonly Mode[] = IN_SCRIPTS.filter(({ json }) => !json);

export const SCRIPT: Record<string, Part> = {
  daily: { modes: EVERY_MODE, play: dailyCommands },
  integration: { modes: EVERY_MODE, play: integrationCommands },
  operator: { modes: EVERY_MODE, play: operatorCommands },
  configuration: { modes: IN_SCRIPTS, play: configurationFile },
  outbox: { modes: ONCE, play: outboxSql },
  clients: { modes: ONCE, play: clients },
  alerts: { modes: ONCE, play: alertRules },
};
