/** Where an endpoint's deliveries go: all handling of `url`, and the chat service and first code that come with it. */
import * as z from "zod";
import { maskedUrl } from "../../../../lib/destinations/chat/masking.ts";
import { INTEGRATIONS } from "../../../../lib/destinations/chat/services.ts";
import { MAX_URL_BYTES } from "../../../../lib/limits.ts";
import { MAX_CODE_CHARS } from "../../../../lib/runtime/sandbox/limits.ts";
import { type EndpointRow, isTrustedUrl } from "../../../../lib/store/rows/endpoints.ts";
import { READY, READY_NAMES } from "../../../delivery/transform/ready.ts";
import { withFirstCode } from "../chat/first_code.ts";
import { withChatUrl, withIntegration } from "../chat/integration.ts";
import { checkOriginChange, moveUserinfo } from "../credentials/url_credentials.ts";
import type { EndpointPatch, NewEndpoint } from "./all.ts";
import { resolveDestination } from "./destination.ts";
import { type Edit, setting } from "./setting.ts";
import type { FieldError } from "../../../../lib/errors.ts";
import { policyOfScope } from "../../tenants/scope_policy.ts";

/** A new endpoint's input with the URL that is to be stored. It runs before any setting. @throws ApiError 400 */
export const resolveNewUrl = (given: NewEndpoint, stored?: EndpointRow): NewEndpoint & { url: string } => {
  const input = resolveDestination(
    { code: firstCodeOf(given.transformation), ...given },
    undefined,
    stored,
  ) as NewEndpoint & {
    url: string;
  };
  return withIntegration(moveUserinfo(input));
};

/** The same for an update. @throws ApiError 400 */
export const resolveChangedUrl = (patch: EndpointPatch, old: EndpointRow): EndpointPatch =>
  old.destination || patch.destination
    ? resolveDestination(patch, old)
    : withChatUrl(moveUserinfo(patch, old), old);

/** Whether a platform key set the URL as its own choice. Who sets the URL that is there changes nothing, for forms send all fields. */
const isTrusted = (url: string, { by, old }: Edit): boolean =>
  url === old?.url ? isTrustedUrl(old) : by?.level === "platform" && !by.passesOnInput;

export const mayUseInternalTargets = async ({ d, scope }: Pick<Edit, "d" | "scope">): Promise<boolean> =>
  scope.level === "platform" || (await policyOfScope(d.kv, scope))?.internal_targets === true;

export async function checkUrl(
  { d, scope }: Pick<Edit, "d" | "scope">,
  url: string,
  trusted: boolean,
  path = "url",
): Promise<FieldError[]> {
  const mayBeInternal = d.guard.hasInternalTargets && await mayUseInternalTargets({ d, scope });
  const verdict = await d.guard.check(url, trusted, mayBeInternal);
  if (verdict.ok) return [];
  const reason = `${verdict.message} (${verdict.rule})`;
  return [{ path, message: verdict.wayOut === "" ? reason : `${reason}. ${verdict.wayOut}` }];
}

const urlText = z.string().min(1).max(MAX_URL_BYTES, `must be at most ${MAX_URL_BYTES} bytes`);

export const url = setting({
  label: "Endpoint URL",
  traits: { audit: "value", change: "url", feature: null, kinds: "url", since: null },
  create: urlText.optional().meta({ description: "Required, unless a `destination` is given." }),
  update: urlText.optional(),
  problems: (url, edit) => checkUrl(edit, url, isTrusted(url, edit), edit.input.urlPath),
  apply(row, url = row.url, commit) {
    if (commit.old) checkOriginChange(commit.old, commit.input);
    const { url_enc: _, url_traits: __, ...unsealed } = row;
    return { ...url === row.url ? row : unsealed, url, platform_url: isTrusted(url, commit) ? url : null };
  },
  shown: z.string().meta({
    description:
      "A chat service's URL is a credential. For a key that may not change the endpoint it ends in `***`.",
  }),
  show: (row, seesWholeUrls) => seesWholeUrls ? row.url : maskedUrl(row),
});

export const integration = setting({
  label: "Posts to",
  traits: { audit: "value", change: null, feature: null, kinds: "all", since: null },
  create: z.enum(INTEGRATIONS).nullish().meta({
    description:
      "Events become messages in this chat service. Its code and its rate limit are saved with the " +
      "endpoint, unless `transformation` or `max_per_second` is given.",
  }),
  shown: z.enum(INTEGRATIONS).nullable(),
  show: (row) => row.integration ?? null,
});

const firstCode = z.strictObject({
  code: z.string().min(1).max(MAX_CODE_CHARS).optional(),
  ready: z.enum(READY_NAMES).optional().meta({ description: "In place of `code`: a built-in template." }),
}).refine((given) => Object.keys(given).length === 1, {
  path: ["code"],
  message: "or else `ready` must be given, and only one of them",
});

export const firstCodeOf = (given: z.output<typeof firstCode> | null | undefined): string | undefined =>
  given?.ready === undefined ? given?.code : READY[given.ready].code;

export const transformation = setting({
  label: "Transformation",
  traits: { audit: ["version"], change: "code", feature: "transformations", kinds: "all", since: null },
  create: firstCode.nullish().meta({
    description: "The endpoint's code from its first event on. It is never sent an envelope.",
  }),
  async apply(row, _, { d, input, by, writes }) {
    const coded = await withFirstCode(d, row, input.code ?? undefined, by);
    writes.push(...coded.writes);
    return coded.row;
  },
});
