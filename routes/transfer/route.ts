/** A row of the routes that need `PM_TRANSFER_KEY`. */
import * as z from "zod";
import type { PromotionDeps } from "../../actors/promotion/deps.ts";
import type { TransferDeps } from "../../actors/transfer/status.ts";

export const TRANSFER_PREFIX = "/v1/store";

export interface StoreDeps extends TransferDeps {
  /** Absent where no pipeline runs on the store. */
  promotion?: PromotionDeps | undefined;
}

export interface TransferRoute {
  method: "GET" | "POST";
  path: string;
  body: z.ZodType;
  /** @returns the response's JSON */
  handler(d: StoreDeps, body: unknown): Promise<unknown>;
}

export const NO_FIELDS = z.strictObject({});

export function post<B extends z.ZodType>(
  path: string,
  body: B,
  handler: (d: StoreDeps, body: z.output<B>) => Promise<unknown>,
): TransferRoute {
  return { method: "POST", path: TRANSFER_PREFIX + path, body, handler };
}
