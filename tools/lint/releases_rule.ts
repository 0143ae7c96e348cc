/**
 * The lint rule `releases`: only `migrations/` names a release. Code elsewhere that needs a release's number serves
 * the past, and a comment with one tells history.
 */
import changelog from "../../CHANGELOG.md" with { type: "text" };
import { RELEASE } from "../../lib/release.ts";
import { pathOf } from "./project_path.ts";

/** Tests run and open earlier releases. The clients' generated files state their own version. */
const ALLOWED = /^(migrations|tests)\/|^clients\/(js\/service\.js|python\/pylota\/_generated\/version\.py)$/;

const RELEASES = [RELEASE, ...changelog.match(/(?<=^## )\d+\.\d+\.\d+/gm) ?? []];
/** The lookarounds leave out parts of an IP address, and a library's pin such as `npm:x@1.2.3`. */
const RELEASE_NUMBER = new RegExp(`(?<![\\d.@])(${RELEASES.map(RegExp.escape).join("|")})(?!\\.?\\d)`, "g");

/** The release numbers that a file must not have. `path` is relative to the project's root. */
export const misplacedReleases = (path: string, text: string): RegExpExecArray[] =>
  ALLOWED.test(path) ? [] : [...text.matchAll(RELEASE_NUMBER)];

export const releases: Deno.lint.Rule = {
  create: (context) => ({
    Program() {
      for (
        const { 0: release, index } of misplacedReleases(pathOf(context.filename), context.sourceCode.text)
      ) {
        context.report({
          range: [index, index + release.length],
          message: `Release ${release} is named outside migrations/`,
          hint: "Let a migration rewrite the old form and delete its reader, or say what holds today.",
        });
      }
    },
  }),
};
