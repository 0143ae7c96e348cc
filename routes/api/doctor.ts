/** The routes of `pylota-webhooks doctor --api`: its checks, and the receiver that the service calls to check its concurrency. */
import * as z from "zod";
import { repairReport } from "../../actors/delivery/repair/report.ts";
import { RECEIVER_PATH } from "../../actors/doctor/concurrency/receiver.ts";
import { verifyToken } from "../../actors/doctor/concurrency/token.ts";
import { failed, findingSchema, SKIPPABLE } from "../../actors/doctor/finding.ts";
import { windowEnd, windowStart } from "../server/schemas.ts";
import type { RouteConfig } from "../server/services.ts";
import { type Route, route, type Uses } from "../server/table.ts";

const deepRequest = z.strictObject({
  since: windowStart.optional(),
  until: windowEnd.optional(),
  cursor: z.string().regex(/^[0-9A-Z]{27}$/, "must be the next_cursor of the previous page").optional(),
  dry_run: z.boolean().optional().meta({ description: "Count dropped deliveries, and repair nothing." }),
}).refine(({ since = -Infinity, until = Infinity }) => since < until, {
  path: ["until"],
  message: "must be after since",
});

const deepPage = repairReport.extend({
  next_cursor: z.string().nullable().meta({ description: "Null: the whole range has been checked." }),
});

export function doctorRoutes(config: RouteConfig): Route<Uses<"doctor" | "ready">>[] {
  return [
    route({
      method: "POST",
      path: "/v1/platform/doctor",
      permission: "platform:ops",
      scope: "platform",
      summary:
        "Check everything that a delivery needs. It takes a few seconds. Only `deep` changes anything.",
      body: z.strictObject({
        skip: z.array(z.enum(SKIPPABLE)).max(SKIPPABLE.length).optional().meta({
          description: "Checks to leave out.",
        }),
        deep: deepRequest.optional().meta({
          description:
            "In place of the other checks, find and repair the dropped deliveries of a page of events.",
        }),
      }),
      response: z.object({
        version: z.string(),
        findings: z.array(findingSchema),
        deep: deepPage.optional(),
      }),
      status: 200,
      handler: async ({ body, services }) => {
        if (body.deep !== undefined) {
          return { body: { version: config.version, ...await services.doctor.examineDeep(body.deep) } };
        }
        const unready = (await services.ready()).filter(({ ok }) => !ok).map(({ name, message }) =>
          failed("readiness", message ?? `${name} failed`, "The service's log has the cause.")
        );
        const findings = [...unready, ...await services.doctor.examine(new Set(body.skip))];
        return { body: { version: config.version, findings } };
      },
    }),
    route({
      method: "POST",
      path: `${RECEIVER_PATH}/{token}`,
      permission: "public",
      scope: "any",
      tag: "platform",
      summary: "The receiver of the doctor's concurrency check. Only the service itself calls it.",
      // Verified as a parameter, so that the body of a stranger's request is never awaited.
      params: {
        token: z.string().refine(
          (text) => verifyToken(text, config.hashKey) !== null,
          "must be signed by this service",
        ),
      },
      response: z.object({
        opened_at: z.number().meta({ description: "When the request arrived, Unix ms." }),
        closed_at: z.number().meta({ description: "When it was released, Unix ms." }),
      }),
      status: 200,
      handler: async ({ params, services }) => ({
        body: await services.doctor.receiver.receive(verifyToken(params.token, config.hashKey)!),
      }),
    }),
  ];
}
