/** The routes of `pylota-webhooks store promote`. */
import * as z from "zod";
import type { PromotionDeps } from "../../actors/promotion/deps.ts";
import {
  cutOff,
  finishPromotion,
  inTransfer,
  knownEntries,
  repeatChanges,
  standingOf,
  waitingIn,
  withdrawCopies,
} from "../../actors/promotion/promote.ts";
import {
  auditIds,
  finishRequest,
  repeatRequest,
  walkCursor,
  withdrawals,
} from "../../actors/promotion/protocol.ts";
import { NO_FIELDS, post, type TransferRoute } from "./route.ts";

function step<B extends z.ZodType>(
  name: string,
  body: B,
  take: (d: PromotionDeps, body: z.output<B>) => Promise<unknown>,
): TransferRoute {
  return post(`/promotion/${name}`, body, async ({ promotion }, body) => {
    if (promotion === undefined) throw inTransfer();
    return await take(promotion, body) ?? {};
  });
}

const cutOffRequest = z.strictObject({ staging: z.boolean(), cursor: walkCursor });

export const PROMOTION_ROUTES: readonly TransferRoute[] = [
  step("standing", NO_FIELDS, standingOf),
  step("waiting", NO_FIELDS, waitingIn),
  step("known", auditIds, async (d, { ids }) => ({ ids: await knownEntries(d, ids) })),
  step("withdraw", withdrawals, withdrawCopies),
  step("repeat", repeatRequest, async (d, { changes }) => ({ outcomes: await repeatChanges(d, changes) })),
  step(
    "cut-off",
    cutOffRequest,
    async (d, { staging, cursor }) => ({ next: await cutOff(d, staging, cursor) }),
  ),
  step("finish", finishRequest, finishPromotion),
];
