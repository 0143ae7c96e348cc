/** `pylota-webhooks store promote` makes a held store the live one, or a staging copy. `actors/promotion/` has its steps. */
import { addedOutboxes, netChanges } from "../../actors/promotion/later_changes.ts";
import type { LaterChange, Standing } from "../../actors/promotion/protocol.ts";
import { onOneLine } from "../../clients/cli/text.js";
import { mintKey } from "../../lib/api_key_text.ts";
import type { TenantId } from "../../lib/ids.ts";
import { iso } from "../../lib/instants.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { shownAddress } from "../../lib/postgres/address.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { readSettings } from "../../lib/settings/config.ts";
import { type Command, CommandLineError, type Line, Refused } from "../command.ts";
import { confirm } from "../confirm.ts";
import { storeArgument } from "../store_argument.ts";
import { announceStore } from "../store_target.ts";
import { refuseStoreConflict } from "../target_conflict.ts";
import { holdStore, mustBeStopped, type Place, shownStore } from "../transfer/places.ts";
import { serviceClient, serviceUrlIn } from "../transfer/service_client.ts";
import { readAuditFiles } from "./audit_file.ts";
import { PromotionClient, withLocalService } from "./client.ts";
import { doubtsOfGoingLive, doubtsOfOutboxes, doubtsOfStaging } from "./doubts.ts";
import { type Found, laterInExport, laterInStore } from "./later_changes.ts";
import { withOldStore } from "./old_store.ts";
import {
  type HashOfOwner,
  selectsCopies,
  withdrawalsOfEntries,
  withdrawalsOfStore,
} from "./outbox_copies.ts";
import { outboxGaps } from "./outbox_gaps.ts";
import { changeLines, gapLine, RELAYS_NOTE, type Repeated, standingLines, waitingLine } from "./report.ts";

const POLL_MS = SECOND_MS / 4;

/** Where the later changes come from. Both are null if the user has named neither. */
interface Sources {
  old: Place | null;
  exported: LaterChange[] | null;
}

interface Target {
  client: PromotionClient;
  /** Those of `PM_OUTBOX`. Null: the command does not have the service's settings. */
  outboxes: { urls: readonly string[]; hashOfOwner: HashOfOwner } | null;
}

export const promoteCommand: Command = {
  name: "store promote",
  kind: "offline",
  summary: "make a restored or copied store the live one, and repeat what was revoked or erased since",
  options: {
    store: { value: "STORE", about: "the held store (default PM_STORE), or its service as api+https://HOST" },
    from: {
      value: "STORE",
      about: "the old store, from which later changes are repeated; it is held afterwards",
    },
    audit: { value: "FILE", about: "or its audit log, from: audit list --format jsonl", many: true },
    staging: { about: "disable every endpoint, source and recipient, drop what waits, and replace all keys" },
  },
  examples: [
    "PM_STORE=./data/restored.db pylota-webhooks store promote --from ./data/pm.db",
    "pylota-webhooks store promote --audit audit.jsonl",
    "PM_ENV_NAME=staging PM_STORE=./staging.db pylota-webhooks store promote --staging",
    "PM_TRANSFER_KEY=… pylota-webhooks store promote --store api+https://hooks.example.com --audit audit.jsonl",
  ],
  async run(line) {
    const from = line.text("from"), files = line.all("audit");
    if (from !== undefined && files.length > 0) {
      throw new CommandLineError("give --from or --audit, not both");
    }
    const exported = files.length === 0 ? null : await readAuditFiles(files);
    const run = (old: Place | null): Promise<void> =>
      withTarget(line, old, (target) => promote(line, target, { old, exported }));
    await (from === undefined ? run(null) : withOldStore(line, from, run));
  },
};

async function withTarget(
  line: Line,
  old: Place | null,
  work: (target: Target) => Promise<void>,
): Promise<void> {
  const given = line.text("store"), url = given === undefined ? null : serviceUrlIn("--store", given);
  if (url !== null) {
    await announceStore(line, url);
    const { transport } = serviceClient(url, line.env, (text) => line.notice(text));
    return await work({ client: new PromotionClient(transport), outboxes: null });
  }
  if (given === undefined) refuseStoreConflict(line);
  const named: Record<string, string> = given === undefined
    ? {}
    : { PM_STORE: storeArgument(line, "--store", given), PM_STORE_FILE: "" };
  const parsed = readSettings({ ...line.host.env(), ...named }, line.host);
  if (old !== null && shownStore(line.host, old.store) === shownStore(line.host, parsed.store)) {
    throw new CommandLineError("--from must be the old store, and PM_STORE or --store the restored one");
  }
  await announceStore(line, parsed.store);
  await withLocalService(
    line.host,
    parsed,
    (client, hashOfOwner) => work({ client, outboxes: { urls: parsed.outboxes, hashOfOwner } }),
  );
}

async function promote(line: Line, target: Target, sources: Sources): Promise<void> {
  const isStaging = line.has("staging"), { client } = target, { old } = sources;
  const standing = await stillStanding(line, client), source = await laterChanges(client, sources);
  const about = standingLines(standing, source);
  const later = source?.changes.filter(({ at }) => at > standing.repeated_until) ?? [];
  const outboxes = [...new Set([...standing.outboxes, ...addedOutboxes(later)])];
  const named = target.outboxes?.urls.map((url) => shownAddress(url)) ?? [];
  const doubts = isStaging ? doubtsOfStaging(standing) : [
    ...doubtsOfGoingLive(standing, source),
    ...old === null && later.some(selectsCopies) ? doubtsOfOutboxes(outboxes, named) : [],
  ];
  if (old !== null && !isStaging) await mustBeStopped(old, "promote");
  if (doubts.length > 0) {
    await confirm(
      line,
      [...about, ...isStaging ? [] : [waitingLine(await client.waiting())], ...doubts].join(" "),
    );
  }

  const changes: Repeated[] = [];
  if (!isStaging) await withdrawCopies(line, target, old, later, standing);
  for await (const { at, action, subject, result, note } of client.repeat(netChanges(later))) {
    // The notes say how to reach a customer again.
    if (!isStaging || result === "repeated" || result === "failed") {
      changes.push({ at, action, subject, result, note });
    }
  }
  if (!isStaging && !line.has("yes")) refuseFailures(changes);
  await client.cutOff(isStaging);
  if (old !== null && !isStaging && source!.hold === undefined) {
    await holdStore(old, "replaced", (text) => line.notice(text));
  }
  const key = isStaging ? mintKey(standing.key_mode, line.host.random).text : undefined;
  const waiting = isStaging ? null : await client.waiting();
  const gaps = isStaging
    ? []
    : await outboxGaps(line, target.outboxes?.urls ?? [], { ...standing, outboxes });
  const repeated_until = later.reduce((newest, { at }) => Math.max(newest, at), standing.repeated_until);
  await client.finish({ staging_key: key, repeated_until });

  const ending = waiting === null
    ? [
      "It is now a staging copy. Its endpoints, sources and recipients are disabled, and nothing waits to be sent.",
      "All its API keys are revoked. The new key is shown only this once:",
      key!,
    ]
    : [
      "It is now the live store. Everybody is signed out, and sequences jump ahead.",
      waitingLine(waiting),
      ...outboxes.length + named.length > 0 ? [RELAYS_NOTE] : [],
    ];
  line.answer(
    {
      was_held: standing.hold?.reason ?? null,
      as_of: standing.as_of === null ? null : iso(standing.as_of),
      changes: changes.map((change) => ({ ...change, at: iso(change.at) })),
      waiting,
      outbox_gaps: gaps.map((gap) => ({ ...gap, from: iso(gap.from), until: iso(gap.until) })),
      key,
    },
    [...about, ...changeLines(changes), ...gaps.map(gapLine), ...ending].map(onOneLine).join("\n"),
  );
}

async function withdrawCopies(
  line: Line,
  { client, outboxes }: Target,
  old: Place | null,
  later: readonly LaterChange[],
  { as_of }: Standing,
): Promise<void> {
  if (old !== null) return await client.withdraw(await withdrawalsOfStore(old.kv));
  const entries = later.filter(selectsCopies);
  const deleted = later.filter(({ action }) => action === "tenant.deleted");
  await client.withdraw({ tenants: deleted.map(({ subject }) => subject as TenantId), events: [] });
  if (outboxes === null || entries.length === 0) return;
  for (const url of outboxes.urls) {
    const found = await withdrawalsOfEntries(line, url, { ...outboxes, entries, since: as_of ?? 0 }).catch(
      (error) => {
        if (!(error instanceof Refused)) throw error;
        return confirm(
          line,
          `${error.message} That outbox may send events again that were erased or cancelled.`,
        );
      },
    );
    if (found) await client.withdraw(found);
  }
}

/** A heartbeat may be that of an instance which has died, so it is waited out. @throws Refused if one is renewed */
async function stillStanding(line: Line, client: PromotionClient): Promise<Standing> {
  const first = await client.standing();
  for (let standing = first;; standing = await client.standing()) {
    if (standing.delivering_at === null) return { ...standing, as_of: first.as_of };
    if (standing.delivering_at > first.delivering_at!) {
      throw new Refused(
        "in_use",
        "Cannot promote this store: a service runs on it, and is delivering.",
        "Check that you have named the right store. If it is a copy, stop that service first.",
      );
    }
    await pause(POLL_MS, line.host.timers);
  }
}

/** @throws Refused for an old store of which the held one is no copy */
async function laterChanges(client: PromotionClient, { old, exported }: Sources): Promise<Found | null> {
  if (old === null) return exported && await laterInExport(client, exported);
  const found = await laterInStore(client, old.kv);
  if (found.overlaps) return found;
  throw new Refused(
    "other_store",
    `Cannot repeat the changes of ${old.shown}: its audit log has nothing in common with this store's.`,
    "Name the store that the backup was made from. Nothing was changed.",
  );
}

function refuseFailures(changes: readonly Repeated[]): void {
  const failed = changes.filter(({ result }) => result === "failed");
  if (failed.length === 0) return;
  throw new Refused(
    "not_repeated",
    ["Cannot promote the store, and it stays held.", ...changeLines(failed)].join("\n"),
    "Run the command again with a better source. To promote the store without these changes, add --yes.",
  );
}
