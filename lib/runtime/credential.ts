/** A setting with a password or token that can be rotated while the process runs (`lib/settings/login_files.ts`). */
export interface Credential<T> {
  readonly current: T;
  /** Why the last reload found nothing new, in a sentence without a path or a value. Null: it did, or none was made. */
  readonly problem: string | null;
  /** Reads the source again, after a server has refused `used`. Never throws. @returns whether `current` now differs */
  reload(used: T): boolean;
}
