/** The audit log holds all that a cancellation has selected. */
import assert from "node:assert/strict";
import { selectionChanges } from "../../../../actors/accounts/model/audit_fields.ts";
import {
  auditedParts,
  choiceOf,
  selectionOfChanges,
} from "../../../../actors/delivery/cancel/audited_selection.ts";
import { changesOf } from "../../../../actors/audit/changes.ts";
import { idOfKey } from "../../../../lib/ids.ts";
import type { FieldChange } from "../../../../lib/store/rows/audit.ts";
import { world } from "../../../support/world.ts";
import { siteOf } from "../../accounts/deletion/support.ts";
import { sceneOf } from "./support.ts";

Deno.test("audited selection: the most types, and names that look like tokens, come back from the log", () =>
  world(async (w) => {
    const types = Array.from({ length: 200 }, (_, i) => `ghs_${i}.${"a".repeat(200)}`);
    const s = await sceneOf(w), site = await siteOf(w), since = w.now() - 5, until = w.now() + 5;
    for (const name of types) {
      await w.first.system.eventTypes.put("platform", { name, description: "A type" });
    }
    const times = { since: new Date(since).toISOString(), until: new Date(until).toISOString() };
    await w.done(site.ok("POST", `/v1/webhooks/${s.id}/cancellations`, { types, ...times }));
    const { data: [entry] } = await site.ok("GET", "/v1/audit-events?limit=1");
    assert.deepEqual(selectionOfChanges(entry.changes), { types, since, until });
  }));

Deno.test("audited selection: a long list takes several entries, and leaves out other types and unknown ids", () =>
  world(async (w) => {
    const s = await sceneOf(w), ids: string[] = [];
    for (let i = 0; i < 21; i++) ids.push(...(await s.append(50)).map(({ id }) => id));
    const [other] = await s.append([{ type: "order.sent" }]), unknown = w.first.ids.next("event");
    const event_ids = [...ids, other!.id, unknown];
    const parts = await auditedParts(
      w.store,
      await choiceOf(w.store, s.row, { event_ids, types: ["order.paid"] }),
    );
    const logged = parts.map(({ changes }) => selectionOfChanges(changes)!.event_ids!);
    assert.deepEqual([logged.length, logged.flat().sort()], [2, ids.sort()]);
    assert.deepEqual(parts.map(({ choice }) => Array.from(choice.keys!, idOfKey)), logged);
    assert.deepEqual(
      await auditedParts(w.store, await choiceOf(w.store, s.row, { event_ids: [unknown] })),
      [],
    );
  }, { deliveries: false }));

Deno.test("audited selection: an earlier release's entry is read, unless a part is missing", () => {
  const idsOf = (length: number): string[] =>
    Array.from({ length }, (_, i) => `evt_01K6${String(i).padStart(22, "0")}`);
  const event_ids = idsOf(60);
  assert.deepEqual(selectionOfChanges(selectionChanges({ event_ids, until: 7 })), { event_ids, until: 7 });
  assert.deepEqual(selectionOfChanges([]), {});
  const incomplete: [reason: string, changes: FieldChange[]][] = [
    ["truncated", selectionChanges({ event_ids: idsOf(300) })],
    ["redacted", changesOf(null, { types: ["ghs_installation.created"] }, ["types"])],
    ["no time", [{ field: "since", old: null, new: "soon" }]],
    ["an unknown field, which may narrow it", [{ field: "status", old: null, new: "dead" }]],
  ];
  for (const [reason, changes] of incomplete) assert.equal(selectionOfChanges(changes), null, reason);
});
