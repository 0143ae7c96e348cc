/** Column types that the row schemas share. */
import * as z from "zod";

/** A time (Unix ms) or a duration (ms). */
export const ms: z.ZodInt = z.int().nonnegative();
/** A branded id, stored as a string. */
export const id = <T extends string>(): z.ZodType<T> => z.string() as unknown as z.ZodType<T>;
/** An application's own notes on a tenant or an endpoint. */
export const metadata = z.record(z.string(), z.string());
