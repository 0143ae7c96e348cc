/** What a user observes of one call, and how strictly two releases are compared on it. */

export interface Expectation {
  /**
   * `valid`, the default: the call must succeed. The previous release may refuse it, because it may be new.
   * `invalid`: the call must be refused. A release that has learned to accept it passes.
   * `check`: programs act on whether the call fails, so a failure must stay one.
   */
  kind?: "valid" | "invalid" | "check";
  /** The format of standard output. `unread` is for help, and for code that is judged by running it. */
  stdout?: "csv" | "yaml" | "unread";
  /** The output is a catalogue or a log, whose entries may come in any order and may be joined by others. */
  grows?: boolean;
  /** Text that differs between two runs of one release. A field or a doctor's check whose name matches is left out. */
  varies?: RegExp;
}

export interface Outcome extends Expectation {
  /** The scene and the call as the script has it, such as `tenants (terminal): tenants list --json`. */
  call: string;
  /** The call threw, or its exit code is not 0. */
  failed: boolean;
  /** The exit code, the returned value, the error, or the requests that arrived. */
  result: unknown;
  streams?: { stdout: string; stderr: string };
}

export interface Difference {
  call: string;
  /** Such as `result.exit: 0 became 1`. */
  what: string;
}

export const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Parses a JSON object or array. A number that would lose its spelling, such as 42.50, is kept as text. */
export function parseJson(text: string): unknown {
  if (!/^\s*[{[]/.test(text)) return undefined;
  try {
    return JSON.parse(
      text,
      (_, value, context?: { source?: string }) =>
        typeof value === "number" && context?.source !== String(value) ? `number ${context?.source}` : value,
    );
  } catch {
    return undefined;
  }
}
