/**
 * Tells all directories that notices have changed the rows of some endpoints. A fleet has notices every few seconds, so
 * they name their endpoints in the revision (`revision.ts`), and the other endpoints stay cached.
 *
 * That takes a check of the revision, so it has a commit of its own. If that commit is lost, other instances see the rows when
 * their caches expire. No notice is written twice meanwhile, because each is decided under a check of its endpoint's row.
 */
import type { EndpointId } from "../../../lib/ids.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Task } from "../../../lib/runtime/background/task.ts";
import { changeWith, CONFLICT } from "../../../lib/store/commit/change.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { setRow } from "../../../lib/store/kv.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import type { Directory } from "./directory.ts";
import { naming, REVISION_TURNS } from "./revision.ts";

export interface NoticePublisherDeps extends CommitDeps {
  background: BackgroundRunner;
  directory: Pick<Directory, "outdate">;
}

export class NoticePublisher {
  readonly #unpublished = new Set<EndpointId>();
  readonly #task: Task;

  constructor(readonly d: NoticePublisherDeps) {
    this.#task = d.background.task("publish_notices", () => this.flush());
  }

  /** Call it after the commit that has changed the endpoint's row. */
  add(endpoint: EndpointId): void {
    this.d.directory.outdate(endpoint);
    this.#unpublished.add(endpoint);
    void this.#task.wake();
  }

  /** A stop calls this for the notices of the last attempts, when no task runs any more. */
  async flush(): Promise<void> {
    if (this.#unpublished.size === 0) return;
    const { kv, committer } = this.d,
      endpoints = [...this.#unpublished],
      key = endpointKeys.endpointsRevision();
    this.#unpublished.clear();
    await changeWith(committer, REVISION_TURNS, async () => {
      const { value, versionstamp } = await kv.get(key), writes = [setRow(key, naming(value, endpoints))];
      return (await committer.commit({ checks: [{ key, versionstamp }], writes })).ok || CONFLICT;
    });
  }
}
