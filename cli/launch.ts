/** What the package's launcher tells the Deno that it starts, as JSON in a variable. */
import type { Assignments } from "./env_file.ts";

export const LAUNCH_VARIABLE = "PYLOTA_LAUNCH";

export interface Launch {
  /** The launcher's process. */
  pid: number;
  /** What the user types to start the command. */
  invocation: string;
  /** The `PM_*` variables that are set. An unknown one among them is refused, as on Node. */
  names: string[];
  /** Lines of `--env-file`, whose variables the launcher has set. They may hold secrets. */
  assignments: Assignments;
}
