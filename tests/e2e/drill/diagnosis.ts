/** Explains a failed drill, and keeps its evidence. */
import { FIRST_KEY } from "../process/support/process.ts";
import { ROOT } from "../../support/runtime.ts";
import type { Violation } from "./accounting.ts";
import type { Cluster } from "./cluster/cluster.ts";
import type { Instance } from "./cluster/instance.ts";

const EXAMPLES = 3, ROW_CHARS = 300;
const RESPONSE_DEADLINE_MS = 10_000;

/** A paragraph for each kind of violation, with the first event of some owners and the rows that hold it. */
export function explain(violations: readonly Violation[], pendingRows: readonly string[]): string[] {
  return Array.from(Map.groupBy(violations, ({ problem }) => problem), ([problem, all]) => {
    const firsts = Array.from(Map.groupBy(all, ({ event }) => event.owner).values(), ([first]) => first!);
    const examples = firsts.slice(0, EXAMPLES).map(({ event: { n, owner, sentAt }, id }) => {
      const name = `  event ${n} of ${owner}, sent at ${new Date(sentAt).toISOString()}`;
      if (id === undefined) return name;
      const rows = pendingRows.filter((row) => row.includes(id.replace("evt_", "")));
      const hasJob = rows.some((row) => JSON.parse(row).key[0] === "job");
      return [
        `${name}, is ${id} and has ${hasJob ? "a" : "no"} job`,
        ...rows.map((row) => row.slice(0, ROW_CHARS)),
      ].join("\n    ");
    });
    return [`An event ${problem} (${all.length} events of ${firsts.length} owners):`, ...examples].join("\n");
  });
}

async function get({ url }: Instance, path: string): Promise<string> {
  try {
    const headers = { authorization: `Bearer ${FIRST_KEY}` };
    const response = await fetch(url + path, { headers, signal: AbortSignal.timeout(RESPONSE_DEADLINE_MS) });
    return `${path} ${response.status} ${await response.text()}`;
  } catch (error) {
    return `${path} ${error}`;
  }
}

/** What the instance says of itself, and how often it logged each warning and error. */
export async function describeInstance(instance: Instance): Promise<string> {
  const logged = instance.log.matchAll(/"level":"(?:warn|error)","event":"(\w+)"/g);
  const counts = Array.from(
    Map.groupBy(logged, ([, event]) => event),
    ([event, all]) => `${all.length} ${event}`,
  );
  const responses = await Promise.all([get(instance, "/ready"), get(instance, "/health")]);
  return [`Instance ${instance.name}:`, ...responses, `logged: ${counts.join(", ")}`].join("\n  ");
}

export async function createEvidenceFolder(runtime: string): Promise<string> {
  const dir = `${ROOT}tests/artifacts`;
  await Deno.mkdir(dir, { recursive: true });
  return await Deno.makeTempDir({ dir, prefix: `drill-${runtime}-` });
}

/** Writes these files, and the servers' logs and metrics. */
export async function keepEvidence(
  folder: string,
  cluster: Cluster,
  files: Record<string, string>,
): Promise<void> {
  const write = (name: string, text: string) => Deno.writeTextFile(`${folder}/${name}`, text);
  for (const [name, text] of Object.entries(files)) await write(name, text);
  await write("store.log", cluster.store.log);
  await write("application.log", cluster.application.log);
  for (const instance of cluster.instances) {
    await write(`${instance.name}.log`, instance.log);
    await write(`${instance.name}.metrics`, await get(instance, "/metrics"));
  }
}
