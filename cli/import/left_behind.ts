/**
 * Reports what Svix's cloud has and the import does not copy. Each is a problem until the user accepts it. The
 * open-source server has none of these routes, and no failure here ends an import.
 */
import { type Json, segment } from "../api.ts";
import { Refused } from "../command.ts";
import type { Report, Subject } from "./report.ts";
import { deniesRoute, isAbsent, type SvixClient } from "./source/client.ts";
import { readList } from "./source/lists.ts";

/** Other than endpoints. */
const DESTINATIONS = "destinations";

const ENVIRONMENT_LISTS: [path: string, what: string, advice: string][] = [
  [
    "/operational-webhook/endpoint",
    "operational webhooks",
    "Subscribe a platform endpoint to svix.* and endpoint.disabled instead.",
  ],
  ["/connector", "connectors", "The portal here does not offer them."],
  ["/stream", "streams", "Keep sending their events to Svix."],
  ["/ingest/api/v1/source", "ingest sources", "Keep Svix for inbound webhooks."],
];

/** By the name of an environment's setting. */
const SETTINGS: Record<string, string> = {
  retryPolicy: "Set PM_RETRY_SCHEDULE.",
  wipeSuccessfulPayload: "Here a delivered payload stays until its retention ends.",
  requireEndpointChannel: "Here an endpoint may have no channel, and then receives them all.",
  requireEndpointFilterTypes: "Here an endpoint may subscribe to all types.",
  readOnly: "Ask for readOnly in the portal call.",
  enableApplicationAlerts: "Add the recipients with pylota-webhooks alerts add.",
  enableOtlp: "Set up this service's own monitoring.",
  ...Object.fromEntries(
    ["displayName", "customColor", "customLogoUrl"].map((name) => [name, "Set the portal's branding."]),
  ),
};

/** @param isPassing another run may succeed */
type OnFailure = (error: Refused, isPassing: boolean) => void;

export class LeftBehind {
  /** What this server lacks or does not show. It is asked for once. */
  readonly #unavailable = new Set<string>();
  /** What it has shown before. A later failure concerns one row alone. */
  readonly #available = new Set<string>();

  constructor(readonly svix: SvixClient, readonly report: Report) {}

  async checkEnvironment(types: readonly Json[]): Promise<void> {
    const { report } = this;
    for (const [path, what, advice] of ENVIRONMENT_LISTS) {
      this.#reportList({}, what, await this.#list(path, what), advice);
    }
    const settings = await this.#get("/management/environment-settings", "environment settings");
    const lost = Object.entries(SETTINGS).filter(([name]) => settings?.[name]);
    if (settings?.disableEndpointOnFailure === false) {
      lost.push(["disableEndpointOnFailure", "Here a failing endpoint is disabled."]);
    }
    for (const [name, fix] of lost) {
      report.loss({}, name, { reason: `The setting ${name} is not copied.`, fix });
    }
    for (const { name } of types) {
      const own = await this.#get(
        `/event-type/${segment(name)}/retry-schedule`,
        "retry schedules of event types",
      );
      if (!Array.isArray(own?.retrySchedule)) continue;
      report.loss({ event_type: name }, "retry-schedules", {
        reason: "Its retry schedule is not copied.",
        fix: "Here a schedule is set on the endpoint.",
      });
    }
  }

  async checkApplication(subject: Subject): Promise<void> {
    const { report } = this, app = `/app/${segment(subject.application!)}`;
    // A passing fault must not hide a destination, so each application is asked again.
    const failed = ({ message }: Refused, isPassing: boolean): void => {
      const reason = `Cannot tell whether it has destinations other than endpoints. ${message}`;
      if (isPassing) return report.problem(subject, { reason, fix: "Run the import again." });
      report.lossOnce(DESTINATIONS, {
        reason: "Svix does not show this token whether applications have destinations other than endpoints.",
        fix: "They would get nothing after the switch, so check them in Svix.",
      });
    };
    const destinations =
      await this.#list(`${app}/destination`, "destinations other than endpoints", failed) ??
        await this.#list(`${app}/stream/sink`, "sinks", failed);
    for (const row of destinations ?? []) {
      const text = `Its ${row.type} destination ${nameOf(row)} is not copied`;
      if (row.status === "disabled") report.note(subject, `${text}. It is disabled in Svix.`);
      else {
        report.loss(subject, DESTINATIONS, {
          reason: `${text}, and would get nothing after the switch.`,
          fix:
            "Replace it with an endpoint and disable it in Svix, or keep sending this application's messages to Svix too.",
        });
      }
    }
    const integrations = await this.#list(`${app}/integration`, "integrations");
    this.#reportList(
      subject,
      "integrations",
      integrations,
      "Their keys do not work here: create a tenant's key for each.",
    );
  }

  #reportList(subject: Subject, what: string, rows: Json[] | null, advice: string): void {
    if (!rows?.length) return;
    this.report.loss(subject, what.replaceAll(" ", "-"), {
      reason: `These ${what} are not copied: ${rows.map(nameOf).join(", ")}.`,
      fix: advice,
    });
  }

  #list(path: string, what: string, failed?: OnFailure): Promise<Json[] | null> {
    const list = { path, what: `the ${what}`, key: "id" } as const;
    // Most are empty, and cost one request.
    const rows = (page: Json): Json => page.done && page.data?.length === 0 ? [] : readList(this.svix, list);
    return this.#get(`${path}?limit=1`, what, rows, failed);
  }

  /** Null: Svix has no such thing, or the report says that it could not be read. */
  async #get(
    path: string,
    what: string,
    read = (body: Json): Json => body,
    failed?: OnFailure,
  ): Promise<Json> {
    if (this.#unavailable.has(what) && !this.#available.has(what)) return null;
    try {
      const response = await this.svix.get(path), isMissing = deniesRoute(response);
      if (isAbsent(response) && !(isMissing && this.#available.has(what))) {
        if (isMissing) this.#unavailable.add(what);
        return null;
      }
      if (response.status !== 200 || !response.body) throw this.svix.unexpected(response, `the ${what}`);
      const result = await read(response.body);
      this.#available.add(what);
      return result;
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      const isPassing = this.#available.has(what) || ["svix_unavailable", "svix_down"].includes(error.code);
      if (!failed || !isPassing) this.#unavailable.add(what);
      if (failed) failed(error, isPassing);
      else this.report.noteOnce(`Svix did not show its ${what}, which are not copied. Check them in Svix.`);
      return null;
    }
  }
}

/** Never by its URL or settings, which may hold credentials. */
const nameOf = ({ id, uid, name }: Json): string => uid || name ? `${id} (${uid || name})` : id;
