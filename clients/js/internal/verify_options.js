/** Checks the options of `verify`, `challengeResponse` and the adapters. A slip in one would weaken the verification. */
import { refuseUnknownOptions } from "./call_checks.js";

export const VERIFY_OPTIONS = ["endpointId", "toleranceSeconds"];
const DAY_S = 86_400;

/**
 * @param {any} options
 * @param {readonly string[]} [alsoKnown] further options of the caller
 * @throws TypeError
 */
export function checkVerifyOptions(options, alsoKnown = []) {
  refuseUnknownOptions("verify()", options, [...VERIFY_OPTIONS, ...alsoKnown]);
  const id = options?.endpointId ?? undefined,
    tolerance = options?.toleranceSeconds ?? 0;
  if (id !== undefined && (typeof id !== "string" || id === "")) {
    throw invalid(
      "endpointId is empty or not a string",
      "Pass the endpoint's id (whk_…), or omit the option.",
    );
  }
  // The text of a number, as an environment variable has it, is obeyed.
  const seconds = /^\d+$/.test(tolerance) ? Number(tolerance) : tolerance;
  if (typeof seconds !== "number" || !(seconds >= 0)) {
    throw invalid("toleranceSeconds is not a number of seconds", "Pass a number such as 300.");
  }
  if (seconds < 365 * DAY_S && seconds % 10_000 === 0 && seconds % DAY_S !== 0) {
    throw invalid(
      `toleranceSeconds is ${seconds}, which looks like milliseconds`,
      `Did you mean ${seconds / 1_000}? To admit signatures that are ${
        Math.floor(seconds / 3_600)
      } hours old, ` +
        `pass ${seconds + 1}.`,
    );
  }
}

/** @type {(problem: string, fix: string) => TypeError} */
const invalid = (problem, fix) => new TypeError(`Cannot verify the webhook: the option ${problem}. ${fix}`);
