/**
 * Refuses a service that is too old for the command, and names the one that it is about to change. `openApi` calls this
 * before a request, so no command has to.
 */
import { isFromService } from "../clients/cli/service.js";
import { parseKey } from "../lib/api_key_text.ts";
import { SECOND_MS } from "../lib/limits.ts";
import { RELEASE } from "../lib/release.ts";
import { compareNumerically } from "../lib/text/numeric_order.ts";
import { PREVIOUS_RELEASE } from "../migrations/previous_release.ts";
import { CommandLineError, type Line, Refused } from "./command.ts";
import { confirm } from "./confirm.ts";
import { agreedConnection, refuseOtherEnvironment } from "./target_conflict.ts";

const HEALTH_MS = 10 * SECOND_MS;

export interface ServiceTarget {
  /** Without credentials. */
  url: string;
  /** `PM_ENV_NAME`, or else `PM_ENV`. Null: `/health` cannot be read. */
  environment: string | null;
  /** The service's release. Null: `/health` cannot be read. */
  version: string | null;
}

const targets = new WeakMap<Line, Promise<ServiceTarget>>();
const announcements = new WeakMap<Line, Promise<ServiceTarget>>();

/** Asks the public `/health`, so it needs no permission. It never fails: the command's own request reports a fault. */
export async function identifyService(prefix: string): Promise<ServiceTarget> {
  const { origin, pathname } = new URL(prefix), url = origin + pathname.replace(/\/$/, "");
  const health = await fetch(`${url}/health`, { signal: AbortSignal.timeout(HEALTH_MS), redirect: "error" })
    .then((response) => isFromService(response) ? response.text() : "null").then(JSON.parse).catch(() =>
      null
    );
  return { url, environment: health?.environment ?? null, version: health?.version ?? null };
}

/** Asks once for each command. An older service lacks fields, so its responses would give wrong results. @throws Refused */
export async function supportedService(line: Line): Promise<ServiceTarget> {
  if (!targets.has(line)) {
    targets.set(line, identifyService(agreedConnection(line).prefix));
  }
  const target = await targets.get(line)!, { url, version } = target;
  if (version === null || compareNumerically(version, PREVIOUS_RELEASE) >= 0) return target;
  throw new Refused(
    "service_too_old",
    `Cannot use ${url}: it runs release ${version}, and the command of ${RELEASE} needs ${PREVIOUS_RELEASE} or later.`,
    `Upgrade the service first, or use the command of release ${version}.`,
  );
}

/** @param key an API key, whose prefix shows the mode of a service that does not state its environment */
export function describeService({ url, environment }: ServiceTarget, key = ""): string {
  const hint = parseKey(key)?.mode === "live" ? "; the key is for PM_ENV=production" : "";
  return `Service: ${url} (environment: ${environment ?? `unknown${hint}`})`;
}

/** Names the service once for each command. @throws Refused */
export function announceService(line: Line): Promise<ServiceTarget> {
  if (!announcements.has(line)) announcements.set(line, announce(line));
  return announcements.get(line)!;
}

async function announce(line: Line): Promise<ServiceTarget> {
  const target = await supportedService(line);
  refuseOtherEnvironment(line, target.url, target.environment);
  line.remark(describeService(target, agreedConnection(line).key));
  return target;
}

/**
 * For a change that cannot be undone: a terminal is asked, and a script needs `--yes`.
 * @param loss continues "--yes is needed:"
 * @param subject what is lost, if the first argument does not name it
 * @throws CommandLineError, Refused
 */
export async function confirmLoss(line: Line, loss: string, subject = line.args[0]): Promise<void> {
  if (line.has("yes")) return;
  if (line.context.ask === undefined) throw new CommandLineError(`--yes is needed: ${loss}`);
  await announceService(line);
  await confirm(line, `${subject}: ${loss}.`);
}
