/** The routes of `pylota-webhooks store promote`. Most services never call them, so their code is loaded at first use. */
import * as z from "zod";
import {
  auditIds,
  finishRequest,
  repeatRequest,
  walkCursor,
  withdrawals,
} from "../../actors/promotion/protocol.ts";
import type { PromotionDeps } from "../../actors/promotion/deps.ts";
import { NO_FIELDS, post, type TransferRoute } from "./route.ts";

type Steps = typeof import("../../actors/promotion/promote.ts");

function step<B extends z.ZodType>(
  name: string,
  body: B,
  take: (steps: Steps, d: PromotionDeps, body: z.output<B>) => Promise<unknown>,
): TransferRoute {
  return post(`/promotion/${name}`, body, async ({ promotion }, body) => {
    const steps = await import("../../actors/promotion/promote.ts");
    if (promotion === undefined) throw steps.inTransfer();
    return await take(steps, promotion, body) ?? {};
  });
}

export const PROMOTION_ROUTES: readonly TransferRoute[] = [
  step("standing", NO_FIELDS, (steps, d) => steps.standingOf(d)),
  step("waiting", NO_FIELDS, (steps, d) => steps.waitingIn(d)),
  step("known", auditIds, async (steps, d, { ids }) => ({ ids: await steps.knownEntries(d, ids) })),
  step(
    "repeat",
    repeatRequest,
    async (steps, d, { changes }) => ({ outcomes: await steps.repeatChanges(d, changes) }),
  ),
  step("withdraw", withdrawals, (steps, d, body) => steps.withdrawCopies(d, body)),
  step(
    "cut-off",
    z.strictObject({ staging: z.boolean(), cursor: walkCursor }),
    async (steps, d, { staging, cursor }) => ({ next: await steps.cutOff(d, staging, cursor) }),
  ),
  step("finish", finishRequest, (steps, d, body) => steps.finishPromotion(d, body)),
];
