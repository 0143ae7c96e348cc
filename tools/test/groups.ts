/**
 * Test groups: which files share an isolate, and in which order they start. Pure.
 *
 * `deno test` gives each file a new isolate, which compiles the service's thousand modules again: that costs more than
 * most files' tests do. It also ignores the order of its arguments, and starts with the longest folder name. So it is
 * given one generated module per group, all in one folder, each of which imports its group's files.
 */

export interface Group {
  /** What its files have in common: a folder such as `tests/api`, or the path of the only one. */
  name: string;
  files: string[];
}

/** Fast files that keep their isolate: they have hooks for the whole file, or depend on a module's caches being empty. */
const ALONE = /^tests\/(contract\/|hostile\/|lib\/pattern_test|store\/kv_conformance)/;

/**
 * System files that share a PostgreSQL server or a browser, by their group. The others start programs and wait for
 * them, so they overlap better when they are apart.
 */
const SYSTEM_GROUPS: Record<string, RegExp> = {
  "tests/outbox/postgres": /^tests\/outbox\/postgres\//,
  "tests/console/browser": /^tests\/console\/browser\//,
  "tests/console/feature_browsers": /^tests\/console\/\w+\/(browser|dialogs)_system/,
  "tests/feature_browsers":
    /^tests\/(channels|chat|endpoint_labels|filters|mutual_tls|transformations)\/browser_/,
};

/** Groups that start first, in this order, so that no long one runs alone at the end. A hint: it never decides what runs. */
const LONGEST_FIRST: readonly RegExp[] = [
  /drill_long/,
  /install\/install_system|simulation/,
  /^tests\/(outbox\/postgres|console\/browser)$/,
  /(examples|docs\/start|recipes|runtimes|store\/postgres|pmail\/store|hostile|any_request)_system/,
  /browser|failover|hanging|store_away|packages\/.*_system/,
];

/** The fast files of a feature's folder share an isolate. */
function sharedNameOf(file: string): string | undefined {
  if (file.endsWith("_system_test.ts")) {
    return Object.entries(SYSTEM_GROUPS).find(([, members]) => members.test(file))?.[0];
  }
  const isFast = !/_(system|long)_test\.tsx?$/.test(file);
  return isFast && !ALONE.test(file) ? /^tests\/[^/]+(?=\/)/.exec(file)?.[0] : undefined;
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
