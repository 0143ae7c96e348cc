/**
 * Imports the endpoints of one application, each by itself. An imported endpoint that can no longer follow Svix, because
 * it was deleted there or its new settings are refused, is disabled: its receiver no longer asks for what it would get.
 */
import { cleanLine } from "../../../lib/text/text.ts";
import type { Json } from "../../api.ts";
import { Refused } from "../../command.ts";
import type { ImportedTenant } from "../application.ts";
import { problemOf, write } from "../context.ts";
import { forecastAttempts } from "../forecast/forecast.ts";
import { digestOf } from "../merge.ts";
import type { Subject } from "../report.ts";
import { type Destination, type EndpointContext, importEndpoint } from "./endpoint.ts";
import { stop } from "./stop.ts";
import { urlFixOf } from "./url_check.ts";

/** Of a description. */
const MAX_SHOWN_CHARS = 40;

/** @param rows all that the application has in Svix @throws Refused */
export async function importEndpoints(
  ctx: EndpointContext,
  tenant: ImportedTenant,
  app: Subject,
  rows: readonly Json[],
): Promise<void> {
  const endpoints = tenant.isNew ? [] : await ctx.api.list(`/v1/tenants/${tenant.id}/webhooks`, {}, Infinity);
  const imported = new Map<string, Json>(
    endpoints.flatMap((here) => here.svix_id ? [[here.svix_id, here]] : []),
  );
  const needed = endpoints.length + rows.filter(({ id }) => !imported.has(id)).length;
  const to: Destination = { ...tenant, endpoints, count: endpoints.length, needed };
  for (const [id, here] of imported) {
    const subject = subjectOf(app, { ...here, id, uid: here.external_id }), last = ctx.records.of(subject);
    // A uid that has passed to another endpoint is freed first, unless it was given here.
    const hasLostUid = here.external_id !== null &&
      (last === undefined || last.external_id === digestOf(here.external_id) ||
        ctx.records.isOverwritten(subject)) &&
      rows.some((row) => row.uid === here.external_id && row.id !== id);
    if (hasLostUid) await write(ctx, "PATCH", `/v1/webhooks/${here.id}`, { external_id: null });
    if (!rows.some((row) => row.id === id)) {
      await retire(ctx, subject, here, hasLostUid ? ["external_id"] : []);
    }
  }
  for (const row of rows) {
    if (!imported.has(row.id) && ctx.records.keepsDeleted(subjectOf(app, row))) {
      ctx.report.count("endpoints", "unchanged");
      continue;
    }
    await importOrReport(ctx, to, subjectOf(app, row), row, imported.get(row.id));
    if (ctx.options.dryRun && !row.disabled) await forecastAttempts(ctx, subjectOf(app, row));
  }
}

function subjectOf(app: Subject, { id, uid, description, url }: Json): Subject {
  const origin = URL.parse(String(url))?.origin;
  const start = typeof description === "string" &&
    cleanLine(description.replace(/\s+/g, " "), MAX_SHOWN_CHARS);
  return {
    ...app,
    endpoint: id,
    ...typeof uid === "string" ? { endpoint_uid: uid } : start && { description: start },
    ...origin && { origin },
  };
}

async function importOrReport(
  ctx: EndpointContext,
  to: Destination,
  subject: Subject,
  row: Json,
  here: Json | undefined,
): Promise<void> {
  const { report } = ctx;
  try {
    const details = await ctx.reader.read(subject.application!, row.id);
    if (details === null) {
      if (here !== undefined) await retire(ctx, subject, here);
      else report.note(subject, "It was deleted in Svix during the import, and is left out.");
      return;
    }
    if (details.unknownFeatures.some((feature) => feature !== "transformation")) {
      report.lossOnce("endpoint-authentication", {
        reason: "Svix does not tell this token which endpoints use OAuth, mutual TLS or a private authority.",
        fix: "Check that in Svix, and set them here with pylota-webhooks endpoints update.",
      });
    }
    await importEndpoint(ctx, to, { subject, row, details, here });
  } catch (error) {
    let { reason, fix } = problemOf(error);
    if (error instanceof Refused) fix = urlFixOf(error) ?? fix;
    const isLasting = ["invalid_request", "already_exists"].includes((error as Refused).code);
    if (isLasting && here !== undefined && await stop(ctx, subject, here, reason)) {
      if (here.enabled) report.updates.push({ ...subject, fields: ["enabled"] });
      reason = `Disabled here. ${reason}`;
    }
    report.problem(subject, { reason, fix });
    report.count("endpoints", "failed");
  }
}

/** @param changed the fields that this run has written already */
async function retire(
  ctx: EndpointContext,
  subject: Subject,
  here: Json,
  changed: string[] = [],
): Promise<void> {
  const isStopped = await stop(ctx, subject, here, "deleted in Svix");
  ctx.report.compared("endpoints", subject, isStopped && here.enabled ? [...changed, "enabled"] : changed);
  ctx.report.note(
    subject,
    `It is gone in Svix${
      isStopped ? ", and disabled here" : ""
    }. To delete it: DELETE /v1/webhooks/${here.id}`,
  );
}
