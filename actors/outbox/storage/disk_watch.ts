/**
 * Watches the disk of a store's file. While less than a tenth of it is free, `left` says how much. Whoever stores more than that may add
 * nothing (`storage.ts`).
 */
import { SECOND_MS } from "../../../lib/limits.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Task } from "../../../lib/runtime/background/task.ts";
import type { DiskRoom, Ports } from "../../../lib/runtime/ports.ts";
import { DISK_LOW_SHARE } from "./limits.ts";

/** How often the disk is asked. */
const DISK_LOOK_MS = 5 * SECOND_MS;
/** `left` falls at once. It rises only when a quarter more is free, so that nobody is let in and shut out in turns. */
const RISE = 1.25;

export class DiskWatch {
  /** As last seen. Null: nobody can tell. */
  room: DiskRoom | null = null;
  /** Bytes, while the disk is low. */
  left: number | null = null;
  #free = Infinity;
  readonly #task: Task | undefined;

  constructor({ disk, background }: { disk: Ports["disk"]; background: BackgroundRunner }) {
    this.#task = disk && background.task("disk", async () => {
      this.#task!.wakeAfter(DISK_LOOK_MS);
      this.#see(await disk());
    }, { detached: true });
  }

  /** Looks now, and again every few seconds. Never rejects. */
  async start(): Promise<void> {
    await this.#task?.wake();
  }

  #see(room: DiskRoom): void {
    this.room = room;
    this.#free = Math.min(room.free, Math.max(this.#free, room.free / RISE));
    const low = this.#free < DISK_LOW_SHARE * room.size;
    this.left = low && room.free > 0 ? this.#free : null; // a full disk the store tells of itself, to all
  }
}
