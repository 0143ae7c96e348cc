/**
 * The Worker responds to the doctor's concurrency probe itself. If these requests reached the engine, each round of
 * the probe would start deeper in the chain of hops (`engine/invocation.ts`).
 */
import { Buffer } from "node:buffer";
import { ProbeReceiver, RECEIVER_PATH } from "../../actors/doctor/concurrency/receiver.ts";
import { verifyToken } from "../../actors/doctor/concurrency/token.ts";
import { realNow, realTimers } from "../../lib/runtime/ports.ts";
import type { Env } from "./platform.ts";
import { variableOf } from "./variables.ts";

/** Null: it is no valid probe request, and the engine responds. */
export async function answerProbe({ method, url }: Request, env: Env): Promise<Response | null> {
  const [, text] = url.split(`${RECEIVER_PATH}/`);
  if (method !== "POST" || text === undefined) return null;
  // Outside production the key may be known to the engine alone. A request that the Worker holds delays no other.
  const key = variableOf(env, "PM_HASH_KEY");
  const token = verifyToken(text, key === null ? null : Buffer.from(key, "base64"));
  if (token === null) return null;
  const receiver = new ProbeReceiver({ now: realNow, timers: realTimers });
  return await receiver.receive(token).then((receipt) => Response.json(receipt), () => null);
}
