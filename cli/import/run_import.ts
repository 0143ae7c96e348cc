/**
 * An import from Svix: event types, then each application with its endpoints.
 *
 * Every row is found again by its `svix_id`, merged (`merge.ts`), written in one request and then recorded
 * (`records.ts`), so a run may be killed at any point and repeated.
 */
import { SECOND_MS } from "../../lib/limits.ts";
import { realClock } from "../../lib/runtime/ports.ts";
import type { Json } from "../api.ts";
import { Refused } from "../command.ts";
import { importTenant } from "./application.ts";
import { type ImportContext, problemOf } from "./context.ts";
import { importEndpoints } from "./endpoints/application_endpoints.ts";
import type { EndpointContext } from "./endpoints/endpoint.ts";
import { UrlCheck } from "./endpoints/url_check.ts";
import { EventTypeImport } from "./event_types.ts";
import { forecastMessages } from "./forecast/forecast.ts";
import { LeftBehind } from "./left_behind.ts";
import { ImportRecords } from "./records.ts";
import type { Subject } from "./report.ts";
import { EndpointReader } from "./source/endpoint_details.ts";
import { listApplications, listEndpoints, listEventTypes } from "./source/lists.ts";
import { importedWithAnotherKey, Tenants } from "./tenants.ts";

/** Applications at once. */
const CONCURRENCY = 4;
const PROGRESS_EVERY_MS = 2 * SECOND_MS;
/** Its name for `--accept`. */
const DELETED_APPLICATIONS = "deleted-applications";

/** Fills `ctx.report`. @throws Refused when it cannot go on */
export async function runImport(given: ImportContext): Promise<void> {
  // Both sides are read before anything is written, so a wrong URL, token or key changes nothing.
  const tenants = await Tenants.read(given.api), ctx = { ...given, records: await ImportRecords.read(given) };
  const types = await EventTypeImport.open(ctx);
  ctx.notice(`Reading ${ctx.svix.origin} …`);
  const apps = await listApplications(ctx.svix), typeRows = await listEventTypes(ctx.svix);
  if (apps.some(({ id }) => tenants.includes(id))) throw sameService();
  const original = ctx.options.separate ? undefined : tenants.importedElsewhere(apps);
  if (original !== undefined) throw importedWithAnotherKey(original.svix_id, original.partner_id);
  tenants.compareWith(apps);
  ctx.notice(`Found in Svix: event types ${typeRows.length}, applications ${apps.length}.`);

  await types.importAll(typeRows, tenants.own.every(({ svix_id }) => svix_id === null));
  const full = { ...ctx, types, reader: new EndpointReader(ctx.svix), urls: new UrlCheck(ctx.api) };
  const leftBehind = new LeftBehind(ctx.svix, ctx.report);
  let done = 0, shownAt = realClock(), lastTurn = Promise.resolve();
  try {
    await forEachConcurrently(apps, async (app) => {
      const { promise, resolve } = Promise.withResolvers<void>(), turn = { start: lastTurn, end: resolve };
      lastTurn = turn.start.then(() => promise);
      await importApplication(full, tenants, app, turn).finally(turn.end);
      await leftBehind.checkApplication(subjectOf(app.id, app.uid));
      if (ctx.options.dryRun) await forecastMessages(ctx, subjectOf(app.id, app.uid), types.registered);
      if (++done < apps.length && realClock() - shownAt < PROGRESS_EVERY_MS) return;
      shownAt = realClock();
      ctx.notice(`Applications: ${done} of ${apps.length}.`);
    });
  } catch (error) {
    // If this fails too, the next run archives them.
    await types.archiveAgain().catch(() => {});
    throw error;
  }
  await types.archiveAgain();

  await leftBehind.checkEnvironment(typeRows);
  ctx.notice("Messages, pending retries and previous secrets in their grace period stay in Svix.");
  await reportMissing(ctx, tenants);
  for (const id of ctx.options.enableAnyway.filter((id) => id !== "all" && !ctx.report.endpointIds.has(id))) {
    ctx.notice(
      `warning: --enable-anyway ${id} names no imported endpoint. Give the option once for each of Svix's ids (ep_…).`,
    );
  }
  ctx.report.isComplete = true;
}

/** The import cannot tell a deleted application from one of another environment, so it changes neither. */
async function reportMissing({ report, api }: ImportContext, { own, missing }: Tenants): Promise<void> {
  if (missing.length > 0 && missing.length === own.filter(({ svix_id }) => svix_id !== null).length) {
    return report.loss({}, DELETED_APPLICATIONS, {
      reason: "None of the applications that were imported before is in this Svix. They are kept.",
      fix: "Check --url and the token. To keep two environments apart, import each with its own partner key.",
    });
  }
  for (const { id, svix_id, external_id } of missing) {
    const reason = `It was deleted in Svix or imported from another one, and is kept here as ${id}.`;
    const subject = subjectOf(svix_id, external_id);
    const endpoints = await api.list(`/v1/tenants/${id}/webhooks`, {}, Infinity);
    if (endpoints.some(({ enabled }) => enabled)) {
      const fix = "Its endpoints would still get messages, so delete the tenant or disable them.";
      report.loss(subject, DELETED_APPLICATIONS, { reason, fix });
    } else report.note(subject, reason);
  }
}

export const sameService = (): Refused =>
  new Refused(
    "same_service",
    "Cannot import: --url and PYLOTA_URL are the same service.",
    "Set --url to Svix, and PYLOTA_URL to the service that takes its place.",
  );

const subjectOf = (application: string, uid: unknown): Subject => ({
  application,
  ...typeof uid === "string" && { application_uid: uid },
});

/** Tenants are written one after the other, because they are listed in the order of their creation. */
interface Turn {
  start: Promise<void>;
  end(): void;
}

async function importApplication(
  ctx: EndpointContext,
  tenants: Tenants,
  app: Json,
  turn: Turn,
): Promise<void> {
  const { report } = ctx, subject = subjectOf(app.id, app.uid);
  if (tenants.named(app.id) === undefined && ctx.records.keepsDeleted(subject)) {
    return report.count("applications", "unchanged");
  }
  let rows: Json[] | null = null, hasTenant = false;
  try {
    rows = await listEndpoints(ctx.svix, app.id);
    if (rows === null) {
      return report.note(subject, "It was deleted in Svix during the import, and is left out.");
    }
    await turn.start;
    const tenant = await importTenant(ctx, tenants, app, subject).finally(turn.end);
    hasTenant = true;
    await importEndpoints(ctx, tenant, subject, rows);
  } catch (error) {
    report.problem(subject, problemOf(error));
    if (hasTenant) return;
    report.count("applications", "failed");
    report.counts.endpoints.failed += rows?.length ?? 0;
  }
}

/** After an error no item is started, and those under way finish before it is thrown. */
async function forEachConcurrently<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const errors: unknown[] = [];
  let next = 0;
  await Promise.all(Array.from({ length: CONCURRENCY }, async () => {
    while (next < items.length && errors.length === 0) {
      await work(items[next++]!).catch((e) => errors.push(e));
    }
  }));
  if (errors.length > 0) throw errors[0];
}
