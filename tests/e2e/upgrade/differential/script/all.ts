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

const ONCE: readonly Mode[] = [{ json: false, terminal: false }];
const IN_SCRIPTS: readonly Mode[] = [...ONCE, { json: true, terminal: false }];
/** Each command runs as a program calls it, with and without `--json`. The long tier repeats both at a terminal. */
export const EVERY_MODE: readonly Mode[] = [
  ...IN_SCRIPTS,
  ...sampled([], IN_SCRIPTS.map((mode) => ({ ...mode, terminal: true }))),
];

export const SCRIPT: Record<string, Part> = {
  daily: { modes: EVERY_MODE, play: dailyCommands },
  integration: { modes: EVERY_MODE, play: integrationCommands },
  operator: { modes: EVERY_MODE, play: operatorCommands },
  configuration: { modes: IN_SCRIPTS, play: configurationFile },
  outbox: { modes: ONCE, play: outboxSql },
  clients: { modes: ONCE, play: clients },
  alerts: { modes: ONCE, play: alertRules },
};
