/**
 * Disables an imported endpoint that can no longer follow Svix. The record has the cause, so an endpoint that a person
 * enables again stays enabled until there is another cause.
 */
import type { Json } from "../../api.ts";
import { write } from "../context.ts";
import { digestOf } from "../merge.ts";
import type { RecordedContext } from "../records.ts";
import type { Subject } from "../report.ts";

/** The field of an endpoint's record that holds the cause. */
export const CAUSE = "disabled_for";

/** Whether the endpoint is enabled although the last import has met this very cause. */
export const isEnabledDespite = (
  ctx: RecordedContext,
  subject: Subject,
  here: Json,
  cause: unknown,
): boolean => here?.enabled === true && ctx.records.of(subject)?.[CAUSE] === digestOf(cause);

/** @returns whether the endpoint is disabled afterwards */
export async function stop(
  ctx: RecordedContext,
  subject: Subject,
  here: Json,
  cause: string,
): Promise<boolean> {
  const { records } = ctx;
  if (isEnabledDespite(ctx, subject, here, cause) && !records.isOverwritten(subject)) {
    ctx.report.kept.push({ ...subject, fields: ["enabled"] });
    return false;
  }
  if (here.enabled) await write(ctx, "PATCH", `/v1/webhooks/${here.id}`, { enabled: false });
  await records.save(subject, {
    ...records.of(subject),
    ...here.enabled && { enabled: digestOf(false) },
    [CAUSE]: digestOf(cause),
  });
  return true;
}
