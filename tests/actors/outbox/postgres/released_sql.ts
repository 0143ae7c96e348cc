/** Other versions of the outbox SQL. */
import assert from "node:assert/strict";
import sql from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { OUTBOX_VERSION } from "../../../../lib/postgres/outbox_version.ts";
import { ROOT } from "../../../support/runtime.ts";
import { runProgram } from "../../../support/within.ts";

const RELEASE = "3ef2f7e5ad5dd7a71de6e89e074ba4efba4e0972";
/** Release 0.7.0. */
export const VERSION_2_RELEASE = "bdf930c533627deda85ae09350cee8d785876809";

/** What a release installs. By default that of 0.4.0 and 0.5.0, which has no version. */
export async function releasedSql(release = RELEASE): Promise<string> {
  const { code, stdout } = await runProgram("git", ["show", `${release}:lib/postgres/outbox.sql`], {
    cwd: ROOT,
  });
  assert.equal(
    code,
    0,
    `Cannot test the upgrade: ${release} is not in this clone. Run: git fetch --unshallow`,
  );
  return stdout;
}

/** The SQL of the next version. @param oldestRelay the version that a relay must know to serve it */
export const nextSql = (oldestRelay: number): string =>
  sql.replace(/(outbox_version constant int := |installed > )\d+/g, `$1${OUTBOX_VERSION + 1}`)
    .replace(/(oldest_relay constant int := )\d+/, `$1${oldestRelay}`);
