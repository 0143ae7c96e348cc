/** What the package's launcher tells the Deno that it starts, as JSON in a variable. */

export const LAUNCH_VARIABLE = "PYLOTA_LAUNCH";

export interface Launch {
  /** The launcher's process. */
  pid: number;
  /** The `PM_*` variables that are set. An unknown one among them is refused, as on Node. */
  names: string[];
}
