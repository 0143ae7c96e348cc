/** The commands for keys, dead letters, the configuration, the store and its secrets. */
import { jobKeys } from "../../../../../lib/store/rows/jobs.ts";
import type { Id } from "../../../../../lib/ids.ts";
import { eventually } from "../../../../support/within.ts";
import type { Session } from "../run/session.ts";

const NEXT_MASTER_KEY = btoa("the next master key of 32 bytes.");

export async function operatorCommands(s: Session): Promise<void> {
  s.scene = "first key";
  await s.run("keys create --level platform --name first");
  const service = await s.serve();
  for (const scene of [keys, configuration, doctor, deadLetters]) {
    s.scene = scene.name;
    await scene(s);
  }
  await service.end("SIGTERM", /"event":"stopped"/);
  for (const scene of [store, dev]) {
    s.scene = scene.name;
    await scene(s);
  }
}

async function keys(s: Session): Promise<void> {
  await s.api("PUT", "/v1/tenants/acme", { name: "Acme" });
  await s.run("keys create --api --level tenant --tenant acme --permissions events:send --name shop", {
    saves: { KEY: /key_\w+/ },
  });
  await s.run("keys list --tenant acme");
  await s.run("keys rotate $KEY --overlap-hours 1");
  await s.run("keys revoke $KEY --yes");
}

async function configuration(s: Session): Promise<void> {
  s.write("webhooks.yaml", {
    types: { "order.paid": { description: "Paid." } },
    endpoints: { crm: { url: `${s.env.RECEIVER}/crm`, events: ["order.*"] } },
  });
  await s.run("config diff webhooks.yaml", { kind: "check" });
  await s.run("config apply webhooks.yaml --yes");
  await s.run("config export", { stdout: "yaml" });
}

async function doctor(s: Session): Promise<void> {
  // These depend on the machine and its load, and so do the totals. An indented line is advice.
  const varies =
    /^(. )?(writes|disk|jobs|clock)\b.*|^(ok|warnings)$|(?<=failed),.*|^ {4}.*|(?<=(version|knows) )\d+/;
  await s.run("doctor --skip dns,endpoints,smtp", { kind: "check", grows: true, varies });
}

/** No request can make the service's own code throw, so the rows are written as a release has stored them. */
async function deadLetters(s: Session): Promise<void> {
  const ids = ["dlq_01K00000000000000000000001", "dlq_01K00000000000000000000002"] as Id<"deadLetter">[];
  const letter = { job: { v: 1, kind: "fanout", events: [] }, error: "TypeError", created_at: Date.now() };
  using kv = await Deno.openKv(`${s.folder}/pm.db`);
  await kv.set(jobKeys.deadLetter(ids[0]!), { ...letter, id: ids[0] });
  s.set({ LETTER: ids[0]!, DAMAGED: ids[1]! });
  await s.run("dlq list");
  await s.run("dlq redrive $LETTER");
  const damage = { key: ["job", "gone"], state: "removed" };
  await kv.set(jobKeys.deadLetter(ids[1]!), { ...letter, id: ids[1], error: "row_damaged", damage });
  await s.run("dlq discard $DAMAGED --yes");
}

async function store(s: Session): Promise<void> {
  const varies = /(?<=up to version )\w+|^versionstamp$|[\d.]+ (rows|bytes|[kM]B)\b/;
  await s.run("backup backup.db", { varies });
  await s.run("restore backup.db --to restored.db", { varies });
  await s.run("store copy --from restored.db --to copy.db", { varies });
  await s.run("store compact --store copy.db", { varies });
  await s.run("store freeze --store copy.db");
  await s.run("store thaw --store copy.db");
  await s.run("store promote --store copy.db --yes", { varies: /20\d\d-\S+.*/ });
  await s.run("secrets export", { varies: /(?<=PM_\w+=).+|^[\w+/]{43}=$/ });
  await s.run("secrets rotate-master", { env: { PM_MASTER_KEY_NEXT: NEXT_MASTER_KEY } });
}

async function dev(s: Session): Promise<void> {
  const dev = s.start("dev --port 0 --example", {
    env: { PM_STORE: "dev.db" },
    varies: /(?<=\/sign-in\S*[=/])[\w-]{16,}/,
  });
  await eventually("dev prints its webhook", () => /✓ verified|"event":"webhook"/.test(dev.process.output));
  await dev.end("SIGINT", /^(?!\{.*"level")/);
}
