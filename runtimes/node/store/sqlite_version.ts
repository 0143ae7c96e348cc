/**
 * The oldest SQLite that may open a store file. Before 3.51.3, a checkpoint that races a commit of another
 * connection can corrupt a database in WAL mode (SQLite's "WAL-reset bug").
 */
const MIN_VERSION = "3.51.3";

export class OldSqliteError extends Error {
  override name = "OldSqliteError";
  readonly fix: string =
    "Upgrade Node, or the system's SQLite library if Node is linked to it; or use PostgreSQL as the store.";
}

/** @param version `process.versions.sqlite`. @throws OldSqliteError */
export function refuseOldSqlite(version: string | undefined): void {
  if (version === undefined) throw new OldSqliteError("this Node was built without SQLite");
  if (rank(version) >= rank(MIN_VERSION)) return;
  throw new OldSqliteError(
    `this Node has SQLite ${version}, and versions before ${MIN_VERSION} can corrupt a file that is shared`,
  );
}

function rank(version: string): number {
  const [major = 0, minor = 0, patch = 0] = version.split(".").map(Number);
  return (major * 1_000 + minor) * 1_000 + patch;
}
