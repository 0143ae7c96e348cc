/** What `config` and `types push` check before a file reaches a service. */
import type { Line } from "../command.ts";
import { confirm } from "../confirm.ts";
import { announceService, supportedService } from "../service_target.ts";
import type { ConfigFile } from "./read_config.ts";
import { unsetFault } from "./variables.ts";

const MAX_RISKS_LISTED = 20;

/**
 * Names the service before a write, and compares its environment with the one that the file states.
 * @throws Refused, also if the service's environment is unknown
 */
export async function checkTarget(line: Line, file: ConfigFile | undefined, writes: boolean): Promise<void> {
  const announced = writes ? await announceService(line) : null;
  if (file?.environment === undefined) return;
  const { variables } = file,
    path = "environment",
    stated = variables.expandText(file.environment, path).trim();
  file.refuse([...variables.faults, ...variables.unset.filter((one) => one.path === path).map(unsetFault)]);
  const { url, environment } = announced ?? await supportedService(line);
  if (environment?.toLowerCase() === stated.toLowerCase()) return;
  const problem = environment === null
    ? `${url}/health names no environment: check PYLOTA_URL, and that its proxy lets /health through`
    : `the service at ${url} is "${environment}": check PYLOTA_URL, or the service's PM_ENV_NAME`;
  file.refuse([{ path, message: `is "${stated}", but ${problem}` }]);
}

/** A terminal is asked, and a script needs `--yes`. @param risks clauses, or none @throws Refused */
export async function confirmBreaking(line: Line, risks: readonly string[]): Promise<void> {
  if (risks.length === 0) return;
  const more = risks.length > MAX_RISKS_LISTED ? `; and ${risks.length - MAX_RISKS_LISTED} more` : "";
  await confirm(
    line,
    `This change can break or lose something: ${risks.slice(0, MAX_RISKS_LISTED).join("; ")}${more}.`,
  );
}
