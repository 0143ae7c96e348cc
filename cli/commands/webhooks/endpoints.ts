/** `pylota-webhooks endpoints create`, `list`, `show`, `update`, `delete`, `rotate` and `secret`: endpoints and their settings. */
import { MAX_OVERLAP_HOURS } from "../../../lib/limits.ts";
import { previousSecretWords } from "../../../lib/text/rotation_words.ts";
import { isoOf, type Json, openApi } from "../../api.ts";
import { type Command, CommandLineError, type Line } from "../../command.ts";
import { confirmLoss } from "../../service_target.ts";
import { backlogLines } from "./backlog_lines.ts";
import { listEndpointsCommand } from "./list.ts";
import { CHAT_OPTIONS, chatFields, shownUrl } from "./options/chat_options.ts";
import { endpointPath, endpointToRead, IN_SCOPE, IN_TENANT } from "./common.ts";
import { ENDPOINT_OPTIONS, endpointFields, settingLines, UNSET } from "./endpoint_options.ts";
import { REMOVAL_OPTIONS, withRemovals } from "./options/removal_options.ts";
import { labelledLines, type ShownLine, switchOf } from "./option_group.ts";
import { creationPath, SCOPE_OPTIONS } from "./scope.ts";
import { readSecret, secretOptions } from "./secret_option.ts";
import { isUnverified, signatureVersions } from "./options/receiver_options.ts";
import { audienceOf, stateOf } from "./state.ts";
import { warnIneffective } from "../../option_warnings.ts";
import { changeText } from "../../../actors/incidents/changes/change_text.ts";
import type { EndpointIncident } from "../../../routes/api/endpoints/incident.ts";

const SECRET = secretOptions("secret", "one that the receiver has already, whsec_… (default: a new one)");

/** An endpoint as labelled lines. */
function describe(webhook: Json): string {
  const fault = webhook.backlog?.own_fault;
  const blocker = webhook.status_reason === "blocked_in_order" ? webhook.incident?.event_id : null;
  const all: ShownLine[] = [
    ["id", webhook.id],
    ["scope", webhook.tenant_id ?? webhook.partner_id ?? webhook.scope],
    ["events of", audienceOf(webhook)],
    ["state", stateOf(webhook)],
    [
      "waits until",
      webhook.throttled_until && `${webhook.throttled_until}, because the receiver asked (Retry-After)`,
    ],
    ["waits for", fault && `a fault of the service (${fault.code}): ${fault.explanation}`],
    ...settingLines(webhook),
    ["failures", webhook.consecutive_failures],
    ["degraded since", webhook.degraded_since],
    ["failing types", webhook.failing_types?.map(({ type }: { type: string }) => type).join(", ") || null],
    ["last success", webhook.last_success_at],
    ["last failure", webhook.last_failure_at],
    ...backlogLines(webhook.backlog),
    ["status", webhook.status && `${webhook.status} (${webhook.status_reason})`],
    ...webhook.incident ? incidentLines(webhook.incident, webhook.status_reason) : [],
    ["to skip it", blocker && `pylota-webhooks endpoints skip ${webhook.id} ${blocker}`],
  ];
  return labelledLines(all);
}

/** These reasons mean that events wait although no attempt fails. */
const WITHOUT_FAILURES: readonly string[] = ["rate_limited", "receiver_slow", "service_delayed"];

const incidentLines = (
  { since, summary, message, change, help, event_id }: EndpointIncident,
  reason: string,
): ShownLine[] => [
  ["fails since", WITHOUT_FAILURES.includes(reason) ? null : since],
  ["cause", summary],
  ["message", message],
  ["change", change && changeText(change, (ms) => isoOf(ms)!)],
  ["advice", help?.trim()],
  ["details", event_id && `pylota-webhooks events trace ${event_id}`],
];

const secretNote = (webhook: Json): string =>
  webhook.secret_readable ? "pylota-webhooks endpoints secret shows it again" : "shown this once";

/** An endpoint's secret looks like Stripe's, so a user might give it to the handler. */
function noteSourceSecret(line: Line, { source }: Json): void {
  if (!source) return;
  line.notice(
    `The handler needs the secret of the source ${source}, and not this one. To change that secret, run: pylota-webhooks sources update`,
  );
}

const publicKeyLine = ({ public_key }: Json): string => public_key ? `\npublic key ${public_key}` : "";

const headerLines = ({ headers, sensitive }: Json): string =>
  [
    ...Object.entries(headers).map(([name, value]) => `${name}: ${value}`),
    ...sensitive.map((name: string) => `${name}: ***`),
  ].join("\n");

function printWarnings(line: Line, webhook: Json): void {
  line.warn(webhook.warnings);
  if (!webhook.ordering && !webhook.warnings?.some(({ path }: Json) => path === "on_dead")) {
    warnIneffective(line, ["on-dead"], "until the endpoint is --ordered");
  }
  const meant = webhook.warnings?.find((warning: Json) => warning.suggestion)?.suggestion;
  if (meant && !line.json) line.notice(`Did you mean the filter ${JSON.stringify(meant)}?`);
}

export const endpointCommands: Command[] = [
  {
    name: "endpoints create",
    kind: "api",
    summary: "create an endpoint and print its secret",
    options: {
      ...SCOPE_OPTIONS,
      ...ENDPOINT_OPTIONS,
      ...CHAT_OPTIONS,
      ...SECRET,
    },
    examples: [
      "pylota-webhooks endpoints create --tenant customer_42 --url https://hooks.example.com/in",
      "pylota-webhooks endpoints create --all-tenants --url https://hooks.example.com/all --events order.paid,order.shipped --v2a",
      "pylota-webhooks endpoints create --tenant customer_42 --integration slack --url https://hooks.slack.com/services/…",
      "pylota-webhooks endpoints create --tenant customer_42 --destination sqs --queue-url URL --access-key-id ID --secret-access-key-file FILE",
    ],
    async run(line) {
      const fields = await endpointFields(line);
      const body = {
        url: fields["destination"] ? undefined : line.need("url"),
        events: ["*"],
        ...fields,
        ...await chatFields(line),
        signature_versions: await signatureVersions(line),
        secret: await readSecret(line, "secret"),
      };
      const path = await creationPath(line, fields["source"] as string | undefined);
      const webhook = await openApi(line).call("POST", path, body);
      printWarnings(line, webhook);
      if (isUnverified(webhook)) {
        line.notice(
          `Its events wait. Set up the receiver, then run: pylota-webhooks endpoints verify ${webhook.id}`,
        );
      }
      noteSourceSecret(line, webhook);
      const key = publicKeyLine(webhook);
      line.answer(
        webhook,
        `${webhook.id} → ${shownUrl(webhook)}\nsecret ${webhook.secret} (${secretNote(webhook)})${key}`,
      );
    },
  },
  listEndpointsCommand,
  {
    name: "endpoints show",
    kind: "api",
    summary: "show an endpoint's settings, its status and why it fails",
    args: ["ENDPOINT"],
    options: IN_TENANT,
    examples: [
      "pylota-webhooks endpoints show whk_01K…",
      "pylota-webhooks endpoints show billing --tenant customer_42",
    ],
    async run(line) {
      const api = openApi(line), path = await endpointToRead(line), webhook = await api.call("GET", path);
      Object.assign(webhook, await api.call("GET", `${path}/incident`));
      line.warn(webhook.warnings);
      line.answer(webhook, describe(webhook));
    },
  },
  {
    name: "endpoints update",
    kind: "api",
    summary: "change an endpoint; settings that are not named stay",
    args: ["ENDPOINT"],
    options: {
      ...IN_SCOPE,
      ...ENDPOINT_OPTIONS,
      ...REMOVAL_OPTIONS,
      unset: UNSET,
      "no-v2a": { about: "stop signing with v2a" },
      "no-v1a": { about: "stop signing with v1a" },
      enable: { about: "deliver to a disabled endpoint again" },
      disable: { about: "stop delivering; new events are missed" },
      pause: { about: "stop delivering; new events wait" },
      resume: { about: "end the pause, and a wait that the receiver asked for" },
    },
    examples: [
      "pylota-webhooks endpoints update whk_01K… --url https://hooks.example.com/v2 --enable",
      "pylota-webhooks endpoints update whk_01K… --events order.paid --unset filter",
      "pylota-webhooks endpoints update whk_01K… --header 'X-Team: billing' --remove-header X-Old",
      "pylota-webhooks endpoints update whk_01K… --access-key-id ID --secret-access-key-file FILE",
    ],
    async run(line) {
      const current = async (): Promise<string[]> =>
        (await openApi(line).call("GET", await endpointPath(line))).signature_versions;
      const body = {
        ...withRemovals(line, await endpointFields(line)),
        signature_versions: await signatureVersions(line, current),
        enabled: switchOf(line, "enable", "disable"),
        paused: switchOf(line, "pause", "resume"),
      };
      if (Object.values(body).every((value) => value === undefined)) {
        throw new CommandLineError("give at least one option to change");
      }
      const webhook = await openApi(line).call("PATCH", await endpointPath(line), body);
      printWarnings(line, webhook);
      line.answer(webhook, describe(webhook));
    },
  },
  {
    name: "endpoints delete",
    kind: "api",
    summary: "delete an endpoint, and drop what waits for it",
    args: ["ENDPOINT"],
    options: IN_SCOPE,
    examples: ["pylota-webhooks endpoints delete whk_01K… --yes"],
    async run(line) {
      await confirmLoss(
        line,
        'the endpoint and its secret cannot be restored ("endpoints update --disable" can be undone)',
      );
      const path = await endpointPath(line), id = path.split("/").at(-1);
      await openApi(line).call("DELETE", path);
      line.answer({ id, deleted: true }, `${id} is deleted`);
    },
  },
  {
    name: "endpoints rotate",
    kind: "api",
    summary: "rotate the signing secret; the old one also signs during the overlap",
    args: ["ENDPOINT"],
    options: {
      ...IN_SCOPE,
      "overlap-hours": { value: "N", about: "0 to 168 (default 24); 0 ends all old secrets at once" },
      ...SECRET,
    },
    examples: [
      "pylota-webhooks endpoints rotate whk_01K… --overlap-hours 48",
    ],
    async run(line) {
      const webhook = await openApi(line).call("POST", `${await endpointPath(line)}/rotate-secret`, {
        overlap_hours: line.whole("overlap-hours", 0, MAX_OVERLAP_HOURS),
        secret: await readSecret(line, "secret"),
      });
      line.warn(webhook.warnings);
      noteSourceSecret(line, webhook);
      const expiries = [webhook.previous_secret_expires_at ?? [], webhook.older_secret_expiries ?? []]
        .flat();
      const repeated = webhook.rotation === "unchanged" ? "it was already the current secret; " : "";
      const old = repeated + previousSecretWords(expiries, "the old one signs beside it");
      line.answer(
        webhook,
        `secret ${webhook.secret} (${secretNote(webhook)}); ${old}${publicKeyLine(webhook)}`,
      );
    },
  },
  {
    name: "endpoints secret",
    kind: "api",
    summary: "print the secret, if the tenant's policy has readable_secrets; each read is audited",
    args: ["ENDPOINT"],
    options: { ...IN_SCOPE, headers: { about: "print the header values instead" } },
    examples: [
      "pylota-webhooks endpoints secret whk_01K…",
      "pylota-webhooks endpoints secret billing --tenant customer_42",
    ],
    async run(line) {
      const what = line.has("headers") ? "headers" : "secret";
      const read = await openApi(line).call("GET", `${await endpointPath(line)}/${what}`);
      line.answer(read, read.secret ?? headerLines(read));
    },
  },
];
