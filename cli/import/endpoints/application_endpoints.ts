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
import type { Subject } from "../report.ts";
import { type Destination, type EndpointContext, importEndpoint } from "./endpoint.ts";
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
    // A uid that has passed to another endpoint is freed first.
    const hasLostUid = here.external_id !== null &&
      rows.some((row) => row.uid === here.external_id && row.id !== id);
    const patch = hasLostUid ? { external_id: null } : {};
    if (!rows.some((row) => row.id === id)) {
      await retire(ctx, subjectOf(app, { ...here, id, uid: here.external_id }), here, patch);
    } else if (hasLostUid) await write(ctx, "PATCH", `/v1/webhooks/${here.id}`, patch);
  }
  for (const row of rows) {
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
      report.noteOnce(
        "Svix does not tell this token which endpoints use OAuth, mutual TLS or a private authority. " +
          "Check that in Svix, and set them here with pylota-webhooks endpoints update.",
      );
    }
    await importEndpoint(ctx, to, { subject, row, details, here });
  } catch (error) {
    let { reason, fix } = problemOf(error);
    if (error instanceof Refused) fix = urlFixOf(error) ?? fix;
    const isLasting = ["invalid_request", "already_exists"].includes((error as Refused).code);
    if (isLasting && here !== undefined) {
      if (here.enabled) {
        await write(ctx, "PATCH", `/v1/webhooks/${here.id}`, { enabled: false });
        report.updates.push({ ...subject, fields: ["enabled"] });
      }
      reason = `Disabled here. ${reason}`;
    }
    report.problem(subject, { reason, fix });
    report.count("endpoints", "failed");
  }
}

async function retire(ctx: EndpointContext, subject: Subject, here: Json, also: object = {}): Promise<void> {
  const patch = { ...also, ...here.enabled && { enabled: false } }, fields = Object.keys(patch);
  if (fields.length > 0) await write(ctx, "PATCH", `/v1/webhooks/${here.id}`, patch);
  ctx.report.compared("endpoints", subject, fields);
  ctx.report.note(
    subject,
    `It is gone in Svix, and disabled here. To delete it: DELETE /v1/webhooks/${here.id}`,
  );
}
