/** Where a host can keep data: its store drivers, and its files. */
import type { DiskRoom, Random } from "../runtime/ports.ts";
import type { StoreDriver } from "./drivers/driver.ts";

export interface Storage {
  /** The last one that takes a value of `PM_STORE` has it. */
  drivers: readonly StoreDriver[];
  /** Null: there is no file system, and no driver's store is a file. */
  files: Files | null;
}

/** The files beside a store's own. Nobody but the service's user may read them. */
export interface Files {
  /** Whether a file is known to be there. Synchronous, for the check of the settings. */
  isFile(path: string): boolean;
  /** The first bytes of a file or a pipe, for a setting. Its mode stays. @throws the system's error */
  readStart(path: string, maxBytes: number): Uint8Array;
  /** The text of a file, which loses what rights others had on it. Null: there is none. */
  readPrivate(path: string): Promise<string | null>;
  /** Creates a file, and its folder. No reader sees half of it. False: one is there, and stays. */
  createPrivate(path: string, text: string, random: Pick<Random, "bytes">): Promise<boolean>;
  /** A file that is missing is no error. */
  remove(path: string): Promise<void>;
  /** How to ask for the room on the disk of a store's file; or why that cannot be asked, as a code for the log. */
  disk(path: string): { room(): Promise<DiskRoom> } | { unknown: string };
}

/** The driver for a value of `PM_STORE`. Undefined: the host has none for it. */
export const findDriver = ({ drivers }: Storage, path: string): StoreDriver | undefined =>
  drivers.findLast((driver) => driver.takes(path));

/** What a value of `PM_STORE` must be, to stand behind the setting's name. */
export const storeForms = ({ drivers }: Storage): string =>
  `must be one of: ${drivers.map(({ form }) => form).join("; ")}`;
