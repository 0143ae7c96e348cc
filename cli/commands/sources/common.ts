/** The input and output that the `sources` commands share. */
import { handshakeStep } from "../../../lib/sources/handshake_step.ts";
import { providerOf } from "../../../lib/sources/providers.ts";
import type { SourceRead, SourceSaved, SourceShown } from "../../../routes/api/sources.ts";
import type { Line, Option } from "../../command.ts";
import { shellWord } from "../../shell_word.ts";
import { rejectionLine } from "../rejections.ts";
import { jsonOption, labelledLines, type ShownLine } from "../webhooks/option_group.ts";
import { readSecrets, secretOptions } from "../webhooks/secret_option.ts";

const CUSTOM = '{"header":"X-Signature","value":"sha256={hex}"}';

export const SOURCE_OPTIONS: Record<string, Option> = {
  ...secretOptions("secret", "the provider's secret; of two, the handler needs the first", { many: true }),
  custom: { value: "JSON", about: `the provider custom's signature, id and type, such as '${CUSTOM}'` },
  "forward-headers": {
    value: "A,B",
    about: "all further headers to forward, also by prefix: X-Acme-*; or none",
  },
};

export const sourceFields = async (
  line: Line,
): Promise<Record<"custom" | "secrets" | "forward_headers", unknown>> => ({
  custom: jsonOption(line, "custom", CUSTOM),
  secrets: await readSecrets(line, "secret"),
  forward_headers: line.text("forward-headers") === "none" ? [] : line.list("forward-headers"),
});

export const tenantName = (source: SourceShown): string => source.tenant_external_id ?? source.tenant_id;

/** They are labelled fields, so that scripts can read past them. */
function statusLines(source: SourceRead): ShownLine[] {
  const { id, status, refusals, not_found, unforwarded_headers: headers, duplicates = [] } = source;
  const each = (label: string, texts: string[]): ShownLine[] => texts.map((text) => [label, text]);
  const forwardable = headers.find(({ withheld }) => withheld === null)?.name;
  const list = forwardable && shellWord([...source.forward_headers ?? [], forwardable].join());
  return [
    ["status", `${status} (${source.status_reason}): ${source.status_detail}`],
    ["last accepted", source.last_accepted_at],
    ...each(
      "not found",
      not_found.map(({ field, path, consequence }) => `the ${field} in ${path}. ${consequence}`),
    ),
    ...each(
      "refused",
      refusals.map((one) =>
        `${one.count} from ${one.first_at} to ${one.last_at}, the last with ${one.http_status}: ${one.cause}`
      ),
    ),
    ["recovery", refusals.length > 0 ? source.recovery : null],
    ...each(
      "not forwarded",
      headers.map(({ name, withheld }) => withheld ? `${name} (never, because it ${withheld})` : name),
    ),
    ["to forward", list && `pylota-webhooks sources update ${id} --forward-headers ${list}`],
    ...each("duplicate", duplicates.map((one) => rejectionLine({ ...one, status: 200 }))),
    ["to resend", duplicates.length > 0 ? "pylota-webhooks resend ID --status all" : null],
  ];
}

/** @param next what the user does next, a sentence each */
export function printSource(line: Line, source: SourceSaved, ...next: string[]): void {
  const { id, url, previous_url_expires_at: end, handshake_token } = source;
  line.warn(source.warnings);
  if (handshake_token) next.push(handshakeStep(source));
  if (url?.startsWith("/")) {
    next.unshift("Put the service's public URL before this path, or set PM_PUBLIC_URL.");
  }
  if (source.secret_count === 0) {
    next.push(`Requests get 503 until you run: pylota-webhooks sources update ${id} --secret-file FILE`);
    next.push(`The secret is ${providerOf({ provider: source.provider }).secretHelp}.`);
  }
  const lines = labelledLines([
    ["id", id],
    ["name", source.name],
    ["tenant", tenantName(source)],
    ["provider", source.provider],
    ["custom", source.custom && JSON.stringify(source.custom)],
    ["headers", source.forward_headers?.join(", ") || null],
    ["secrets", source.secret_count],
    ["url", url ?? "hidden: your key lacks webhooks:manage, or the master key does not decrypt it"],
    ["handshake token", handshake_token],
    ["old url", end && `works until ${end}`],
    ...statusLines(source),
  ]);
  line.answer(source, [lines, "", ...next].join("\n").trimEnd());
}
