/** An endpoint's `source`: it gets only that source's events, each as the provider's own request. */
import * as z from "zod";
import { invalidRequest } from "../../../../lib/errors.ts";
import { setRow } from "../../../../lib/store/kv.ts";
import { clashingHeader, demandPlatformKey, foreignTypes } from "../../sources/endpoint_rules.ts";
import { sourceNamed } from "../../sources/read.ts";
import { setting, withColumn } from "./setting.ts";

export const sourceRef = z.string().min(1).max(40);

export const source = setting({
  label: "Source",
  traits: { audit: "value", change: "matching", feature: null, kinds: "all", since: null },
  given: sourceRef.nullish().meta({
    description:
      "The name or id of a source of the same tenant. The endpoint gets only its events, with the " +
      "provider's bytes, headers and signature, and `events` defaults to `*`. Needs a platform key.",
  }),
  async problems(name, { d, scope, by, input }) {
    demandPlatformKey(by);
    const { value } = await sourceNamed(d.kv, scope.level === "tenant" ? scope.tenant : null, name);
    const errors = foreignTypes(value.name, input.events ?? [], d.catalogue);
    if (errors.length > 0) throw invalidRequest(errors); // in place of "unknown event type"
    return [];
  },
  async apply(row, name, { d, checks, writes, input }) {
    if (name === null) return withColumn(row, "source", undefined);
    if (name === undefined && row.source === undefined) return row;
    const { key, value, versionstamp } = await sourceNamed(d.kv, row.tenant_id, name ?? row.source!.id);
    const errors = foreignTypes(value.name, row.events, d.catalogue), header = clashingHeader(value, row);
    if (header) {
      errors.push({ path: "source", message: `sends ${header}, so no other setting may set that header` });
    }
    if (errors.length > 0) throw invalidRequest(errors);
    // The write makes a concurrent deletion of the source conflict.
    checks.push({ key, versionstamp });
    writes.push(setRow(key, value));
    return { ...row, ...!input.body && { body: "data" }, source: { id: value.id, name: value.name } };
  },
  shown: z.string().optional().meta({ description: "The name of its source. Absent: it has none." }),
  show: (row) => row.source?.name,
});
