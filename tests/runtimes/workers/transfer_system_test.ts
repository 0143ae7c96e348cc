import { roundTrip } from "../../actors/transfer/round_trip.ts";
import { onWorkers } from "./support/service.ts";

Deno.test("workers: a store copied from a file and back is the same, and its pending deliveries arrive", () =>
  roundTrip(async (settings) => {
    const service = await onWorkers(settings);
    return { port: service.env.PM_PORT!, [Symbol.asyncDispose]: () => service[Symbol.asyncDispose]() };
  }));
