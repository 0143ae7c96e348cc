/**
 * Test groups: which files share an isolate, and in which order they start. Pure.
 *
 * `deno test` gives each file a new isolate, which compiles the service's thousand modules again: that costs more than
 * most files' tests do. It also ignores the order of its arguments, and starts with the longest folder name. So it is
 * given one generated module per group, all in one folder, each of which imports its group's files.
 */

export interface Group {
  /** What its files have in common: a folder such as `tests/routes/api`, or the path of the only one. */
  name: string;
  files: string[];
}

/** Files that keep their isolate: they have hooks for the whole file, collect the heap, or need a module's caches empty. */
const ALONE: readonly RegExp[] = [
  /\/(json_schema\/pattern_test|js\/client_arguments|store\/kv_conformance|abortable_body_test|hostile_system)/,
  /\/(postgres\/(transports|urls\/\w+)|workers\/(contract|engine|hops|store))_system/,
  /_long_test/,
];

/**
 * The fast tier has five groups of similar length. The command's tests keep the last worker busy at the end, and the
 * contract's share a service. The first match counts.
 */
const FAST_GROUPS: Record<string, RegExp> = {
  "tests/actors/delivery": /^tests\/actors\/delivery\//,
  "tests/actors": /^tests\/actors\//,
  "tests/lib": /^tests\/lib\//,
  "tests/routes": /^tests\/routes\//,
  "tests/command": /^tests\/cli\//,
  "tests/e2e/contract": /^tests\/e2e\/contract\//,
  "tests/others": /^tests\//,
};

/** The system tier has a group for each folder of the second level, and these, which join or divide folders. */
const SYSTEM_GROUPS: Record<string, RegExp> = {
  "tests/cli": /^tests\/cli\//,
  "tests/routes/console/browser": /^tests\/routes\/console\/browser\//,
  "tests/feature_browsers": /\/(channels|chat|docs|endpoint_labels|filter|mutual_tls|transform)\/browser_/,
  "tests/e2e/process/failover": /^tests\/e2e\/process\/failover\//,
  "tests/e2e/upgrade/differential": /^tests\/e2e\/upgrade\/differential\//,
  "tests/sim/seeds": /^tests\/sim\/checks\/sim_/,
};

/** Groups that start first, in this order, so that no long one runs alone at the end. A hint: it never decides what runs. */
const LONGEST_FIRST: readonly RegExp[] = [
  /drill_long/,
  /^tests\/(actors\/delivery|e2e\/(install|upgrade)|(actors|cli|routes)$|sim)|failover/,
  /^tests\/(routes\/console|docs|ops|others)|browser|hostile_system/,
];

function sharedNameOf(file: string): string | undefined {
  if (ALONE.some((pattern) => pattern.test(file))) return undefined;
  const groups = /_system_test\.tsx?$/.test(file) ? SYSTEM_GROUPS : FAST_GROUPS;
  return Object.keys(groups).find((name) => groups[name]!.test(file)) ??
    /^tests(\/[^/]+){1,2}(?=\/)/.exec(file)?.[0];
}

function rankOf({ name }: Group): number {
  const rank = LONGEST_FIRST.findIndex((pattern) => pattern.test(name));
  return rank === -1 ? LONGEST_FIRST.length : rank;
}

/** Puts each file into one group. Of two groups of one rank, that with more files starts first. */
export function groupsOf(files: readonly string[], isIsolated: (file: string) => boolean): Group[] {
  const nameOf = (file: string) => isIsolated(file) ? file : sharedNameOf(file) ?? file;
  return Array.from(Map.groupBy(files.toSorted(), nameOf), ([name, files]) => ({ name, files }))
    .sort((a, b) => rankOf(a) - rankOf(b) || b.files.length - a.files.length);
}

/** The name of a group's module, which the output shows: `tests.api.js`, `tests.layers_test.ts.js`. */
export const moduleNameOf = ({ name }: Group): string => `${name.replaceAll("/", ".")}.js`;
