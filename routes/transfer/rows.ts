/**
 * The routes of a store's transfer, which the `pylota-webhooks store` commands call. They are a table of their own:
 * they are served while the rest of the API is not, and no API key reaches them.
 * Each call may be repeated. The routes are in neither the OpenAPI document nor the client libraries.
 */
import * as z from "zod";
import {
  exportPage,
  exportRequest,
  finishExport,
  freeze,
  thaw,
  transferId,
} from "../../actors/transfer/export.ts";
import {
  discardImport,
  finishImport,
  importPage,
  importRequest,
  prepareImport,
} from "../../actors/transfer/import.ts";
import { statusOf, type TransferDeps } from "../../actors/transfer/status.ts";
import { page } from "../../lib/store/transfer/page.ts";
import { NO_FIELDS, post, TRANSFER_PREFIX, type TransferRoute } from "./route.ts";

/** Responds with the status after the step. */
const step = <B>(take: (d: TransferDeps, body: B) => Promise<void>) => async (d: TransferDeps, body: B) => {
  await take(d, body);
  return await statusOf(d);
};

export const TRANSFER_ROUTES: readonly TransferRoute[] = [
  { method: "GET", path: TRANSFER_PREFIX, body: NO_FIELDS, handler: statusOf },
  post("/freeze", NO_FIELDS, step(freeze)),
  post("/export", exportRequest, exportPage),
  post("/export/finish", NO_FIELDS, step(finishExport)),
  post("/thaw", NO_FIELDS, step(thaw)),
  post("/import", importRequest, step(prepareImport)),
  post("/import/pages", z.strictObject({ transfer_id: transferId, page }), async (d, body) => {
    await importPage(d, body.transfer_id, body.page);
    return { next: body.page.next };
  }),
  post(
    "/import/finish",
    z.strictObject({ transfer_id: transferId }),
    step((d, body) => finishImport(d, body.transfer_id)),
  ),
  post("/import/discard", NO_FIELDS, step(discardImport)),
];
