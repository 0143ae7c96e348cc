/** `pylota-webhooks relay`: brings the events of applications' outboxes to the service, as a process of its own. */
import { isPassing, type OutboxState, type Refusal, Relay } from "../../actors/outbox/relay/relay.ts";
import type { Relayer } from "../../actors/outbox/relay/claim/origin.ts";
import { TurnOverrun } from "../../actors/outbox/relay/deadlines.ts";
import { readState, UNREAD } from "../../actors/outbox/relay/state.ts";
import { showOutbox, wordsOf } from "../../actors/outbox/relay/outboxes.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { shownAddress } from "../../lib/postgres/address.ts";
import type { Connection } from "../../lib/postgres/connection.ts";
import { OlderOutbox } from "../../lib/postgres/faults.ts";
import { outdatedOutbox } from "../../lib/postgres/outbox_version.ts";
import { realNow, realTimers } from "../../lib/runtime/ports.ts";
import { inTime } from "../../lib/runtime/waits.ts";
import { openApi, segment } from "../api.ts";
import { type Command, type Line, Refused } from "../command.ts";
import { POSTGRES, postgresUrl, refusalOf, withPostgres } from "../postgres.ts";
import { relayLogins } from "../relay_logins.ts";
import { RemoteService } from "../remote_service.ts";
import type { FieldError } from "../../lib/errors.ts";

/** What is being sent may take so long when the process is told to end. Whatever is sent again is a duplicate. */
const STOP_MS = 8 * SECOND_MS;

export const relayCommand: Command = {
  name: "relay",
  kind: "api",
  summary: "bring the events of an application's outbox to the service, until it is stopped",
  options: POSTGRES,
  examples: [
    "PYLOTA_URL=https://hooks.example.com PYLOTA_KEY=pmk_… pylota-webhooks relay --postgres postgres://pylota:…@db.example.com/shop",
  ],
  async run(line) {
    const url = postgresUrl(line), name = shownAddress(url), log = new Log(line, url);
    const logins = relayLogins(line, url, log), ports = { ...line.host, credential: logins.database };
    const api = openApi(line, null, logins.key),
      remote = new RemoteService(api, (warning) => log.warned(warning));
    let relayer: Relayer;
    const tell = async (state: OutboxState) => {
      const report = { ...showOutbox(state), identity: state.identity };
      const answer = await api.call("PUT", `/v1/outboxes/${segment(state.name)}`, report);
      relayer = { store: answer.store, environment: answer.environment };
      log.well("service");
      return answer.service as string;
    };
    // A wrong URL, password or key is said before anything begins.
    const service = await tell({ name, ...await withPostgres(line, url, firstState) });
    const relay = new Relay({
      url,
      service,
      relayer: async () => relayer,
      ports,
      send: async (events, ...rest) => log.sent(events, await remote.send(events, ...rest)),
      async check(...request) {
        const found = await remote.check(...request);
        log.well("service");
        return found;
      },
      requeued: (events) =>
        log.say("requeued", `the service's store has lost events; sending ${events} again`, { events }),
      tell: async (state) => void await tell(state),
      failed: (_, error) => log.failed(error),
      works: () => log.well("database"),
      outdated(version) {
        const { what, fix } = outdatedOutbox(version)!;
        log.say("outdated", `the outbox works, but ${what}. ${fix}`, { version, fix });
      },
    });
    const stopped = new Promise<void>((stop) => line.host.process.onStopSignal(stop));
    relay.start();
    log.say("started", `events of ${name} go to the service; Ctrl-C stops it`);
    await stopped;
    await inTime(relay.stop(), STOP_MS, undefined, realTimers);
    log.say("stopped", `${log.total} ${log.total === 1 ? "event" : "events"} went out`, {
      events: log.total,
    });
  },
};

/** An outbox that is too old does not end the command: the relay waits for its upgrade. */
async function firstState(connection: Connection): Promise<Omit<OutboxState, "name">> {
  try {
    return { ...await readState(connection), fault: null };
  } catch (error) {
    if (!(error instanceof OlderOutbox)) throw error;
    return { ...UNREAD, fault: "older_outbox" };
  }
}

/** Tells of each fault once, and when it is over. */
class Log {
  total = 0;
  /** What does not work now, with the code of its fault. */
  readonly #faults = new Map<"database" | "service", string>();
  readonly #refused = new Set<string>();
  readonly #warned = new Set<string>();

  constructor(readonly line: Line, readonly url: string) {}

  say(what: string, text: string, more: Record<string, unknown> = {}): void {
    const at = new Date(realNow()).toISOString();
    this.line.answer({ at, what, ...more }, `${at} ${text}`);
  }

  sent(events: readonly string[], answers: (Refusal | null)[]): (Refusal | null)[] {
    this.total += answers.filter((answer) => answer === null).length;
    this.well("service");
    for (const [i, refusal] of answers.entries()) {
      if (refusal === null || isPassing(refusal)) continue;
      const { code, message, fix } = refusal, { type } = JSON.parse(events[i]!), known = `${type} ${code}`;
      if (this.#refused.has(known)) continue;
      this.#refused.add(known);
      this.say("refused", `${type} was refused: ${message} ${fix}`, { type, code, message, fix });
    }
    return answers;
  }

  warned({ path, message }: FieldError): void {
    const text = `${path} ${message}`;
    if (!this.#warned.has(text)) this.say("warning", `warning: ${text}`, { path, message });
    this.#warned.add(text);
  }

  failed(error: unknown): void {
    if (error instanceof TurnOverrun) {
      error = new Refused(
        "turn_overrun",
        `Cannot relay the events: ${error.message}.`,
        wordsOf("turn_overrun").fix,
      );
    }
    const [where, { code, message, fix }] = error instanceof Refused
      ? ["service", error] as const
      : ["database", refusalOf(this.url, error)] as const;
    if (this.#faults.get(where) === code) return;
    this.#faults.set(where, code);
    this.say("failed", `${message} ${fix} It is tried again.`, { where, code, message, fix });
  }

  well(where: "database" | "service"): void {
    if (this.#faults.delete(where)) this.say("recovered", `the ${where} responds again`, { where });
  }
}
