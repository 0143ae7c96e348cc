/** A tenant's policy as a request or `PM_DEFAULT_POLICY` gives it. */
import * as z from "zod";
import { MAX_ENDPOINTS_PER_TENANT } from "../limits.ts";
import { perSecond } from "../store/rows/endpoints.ts";
import { deliveryRules, MAX_EVENTS_DAYS } from "../store/rows/tenants.ts";
import { TEXT_BYTES_DEFAULT, TEXT_BYTES_MAX } from "../text/text.ts";
import { MAX_RATE } from "./rates.ts";

/** More than any disk. Numbers up to it are exact. */
const MAX_QUOTA_BYTES = 1_000 ** 5;
const limit = z.int().min(0).max(MAX_RATE).nullable().optional().meta({
  description: "A rate limit for its events. 0: no limit. Null: the service's default.",
});
export const endpointDefaults = z.strictObject({
  body: z.enum(["envelope", "data"]),
  svix_headers: z.boolean(),
});
export const unknownTypes = z.enum(["refuse", "register"]).nullable();

export const policyPatch = z.strictObject({
  webhook_text_bytes: z.int().min(0).max(TEXT_BYTES_MAX).optional().meta({
    description: `Where the text of a message is cut in mail events. Default: ${TEXT_BYTES_DEFAULT}.`,
  }),
  retention: z.strictObject({
    events_days: z.int().min(1).max(MAX_EVENTS_DAYS).optional().meta({
      description:
        "How many days the tenant's events are retained. An event whose retry still waits stays until that ends.",
    }),
  }).optional(),
  events_per_second: limit,
  event_bytes_per_second: limit,
  storage_quota_bytes: z.int().min(0).max(MAX_QUOTA_BYTES).nullable().optional().meta({
    description:
      "The storage quota for the tenant's events and event types. 0: no limit. Null: the service's default.",
  }),
  max_endpoints: z.int().min(1).max(MAX_ENDPOINTS_PER_TENANT).nullable().optional().meta({
    description: "How many endpoints it may have. Null: the service's default. Lowering it deletes none.",
  }),
  keep_answers: z.boolean().optional().meta({
    description: "Whether failed attempts and tests store their request and response. Default: true.",
  }),
  readable_secrets: z.boolean().optional().meta({
    description:
      "Whether the secrets and header values of its endpoints can be read back. Each read is audited.",
  }),
  require_verification: z.boolean().optional().meta({
    description:
      "Whether its new endpoints and changed URLs must pass endpoint verification. Existing endpoints keep receiving until their URL changes. The hosts of Slack, Teams and Discord are exempt. An AWS destination must be on a public host of AWS or R2. Needs a platform or partner key.",
  }),
  internal_targets: z.boolean().optional().meta({
    description:
      "Whether its endpoints may use the hosts in `PM_INTERNAL_TARGETS`. Only a platform key can change it.",
  }),
  endpoint_defaults: endpointDefaults.partial().optional().meta({
    description: "Defaults for the tenant's new endpoints, except chats and AWS destinations.",
  }),
  endpoint_events: z.boolean().optional().meta({
    description:
      "Whether its own endpoints get the service's events, such as `endpoint.failing`. False withholds `endpoint.*` and `tenant.policy_updated`, even from endpoints that name them and from resends, and hides them in the portal. Your application's events are never withheld. Default: true.",
  }),
  endpoint_max_per_second: perSecond.nullish().meta({
    description:
      "The `max_per_second` of each of its endpoints that has none. An endpoint's own limit may be higher.",
  }),
  delivery_rules: deliveryRules.optional().meta({
    description:
      "`svix`: its endpoints' default timeout is 30 s, 410 is an ordinary failure, `Retry-After` delays only " +
      "that event, and retries end when an endpoint no longer subscribes. Default: `standard`.",
  }),
  unknown_types: unknownTypes.optional().meta({
    description: "What happens to an event whose type is not registered. Null: the service's default.",
  }),
});

export const defaultPolicy = z.string().transform((text, context): z.output<typeof policyPatch> => {
  const refuse = (why: string): void =>
    context.addIssue({
      code: "custom",
      message: `must be a policy in JSON, such as {"max_endpoints":100} (${why})`,
    });
  try {
    const { data = {}, error } = policyPatch.safeParse(JSON.parse(text), { jitless: true });
    for (const { path, message } of error?.issues ?? []) {
      refuse(path.length ? `${path.join(".")}: ${message}` : message);
    }
    return data;
  } catch {
    refuse("it is not JSON. In a shell, put it in single quotes");
    return z.NEVER;
  }
});
