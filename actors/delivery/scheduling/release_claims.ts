/** Releases this instance's claims at a graceful stop: their job rows become due now, for another instance. */
import type { Committer } from "../../../lib/store/commit/committer.ts";
import type { Jobs } from "../../../lib/store/jobs/jobs.ts";
import type { OpenClaim } from "../model/delivery.ts";

export async function releaseClaims(
  claims: Iterable<OpenClaim>,
  d: { committer: Committer; jobs: Jobs; now(): number },
): Promise<void> {
  await Promise.all([...claims].map(({ key, versionstamp, job }) => {
    const { writes } = d.jobs.write(job, d.now());
    return d.committer.commit({
      checks: [{ key, versionstamp }],
      writes: [{ op: "delete", key }, ...writes],
    });
  }));
}
