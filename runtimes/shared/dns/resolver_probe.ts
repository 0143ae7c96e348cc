/**
 * Whether our resolver works, after a lookup got SERVFAIL, REFUSED or no response (D4). It does if it answers one of
 * these control questions, and then the failure is the name's own:
 *
 * - a random name in example.com, or in the zones above the failed name. NXDOMAIN is an answer. No cache has such a name:
 *   a resolver that has lost its upstream server still answers for the root, and for other names that it has cached.
 * - an internal name that resolved recently, as long as no public one has: such a network may have no upstream server.
 *
 * A receiver cannot make these fail, so a broken zone earns no free retries.
 */
import { judgeAddress } from "../../../lib/http/ssrf/address.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { realRandom, type Timers } from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import { type RecordType, type Reply, SILENT } from "./stub_resolver.ts";

export interface ProbeDeps {
  /** Asks the runtime's resolver for the root's name servers. */
  rootByRuntime(ms: number): Promise<Reply>;
  ask(name: string, type: RecordType, ms: number): Promise<Reply>;
  timers: Timers;
}

export const DNS_PROBE_MS = 2 * SECOND_MS;
const MAX_KNOWN_NAMES = 3;
/** The first questions mostly settle it. The others are asked when those have failed, or after this time. */
const FIRST_ROUND_MS = DNS_PROBE_MS / 4;
const SECOND_ROUND_MS = DNS_PROBE_MS - FIRST_ROUND_MS * 1.5;
const NEUTRAL_ZONE = "example.com.";

const isAnswer = ({ code }: Reply): boolean => code === "answer";

const randomLabel = (): string => `probe-${realRandom.bytes(4).join("-")}`;

/** True as soon as one is. */
const any = (all: Promise<boolean>[]): Promise<boolean> =>
  Promise.any(all.map((one) => one.then((yes) => yes || Promise.reject()))).catch(() => false);

export class ResolverProbe {
  /** Names that resolved lately. Null once one had a public address: internal ones resolve without an upstream server. */
  #internal: Set<string> | null = new Set();
  /** Lookups that fail together share their questions. */
  readonly #pending = new Map<string, Promise<Reply>>();

  constructor(readonly d: ProbeDeps) {}

  resolved(name: string, address: string): void {
    const names = this.#internal;
    if (names === null || names.has(name)) return;
    if (judgeAddress(address).ok) this.#internal = null;
    else if (names.add(name).size > MAX_KNOWN_NAMES) names.delete(names.values().next().value!);
  }

  /**
   * Takes `DNS_PROBE_MS` at most. Never rejects.
   * @param code what the lookup of `name` got
   * @returns `answer` if the resolver works, and otherwise how it fails
   */
  async check(name: string, code: Reply["code"]): Promise<Reply["code"]> {
    const seen = { code, over: false };
    const works = await inTime(this.#works(name, seen), DNS_PROBE_MS, false, this.d.timers);
    seen.over = true;
    return works ? "answer" : seen.code;
  }

  /** @param seen its `code` becomes that of a control question, if the lookup got no response and that one does */
  async #works(name: string, seen: { code: Reply["code"]; over: boolean }): Promise<boolean> {
    const { timers, rootByRuntime } = this.d, ofName = seen.code;
    const noted = (reply: Reply): Reply => {
      if (seen.code === "silent" && !isAnswer(reply)) seen.code = reply.code;
      return reply;
    };
    const neutral = this.#askRandom(NEUTRAL_ZONE, FIRST_ROUND_MS + SECOND_ROUND_MS).then(noted);
    const known = [...this.#internal ?? []].filter((other) => other !== name);
    const first = any([
      neutral.then(isAnswer),
      ...known.map((other) => this.#ask(other, "A", FIRST_ROUND_MS + SECOND_ROUND_MS).then(isAnswer)),
    ]);
    if (await inTime(first, FIRST_ROUND_MS, false, timers)) return true;
    if (seen.over) return false;

    const root = this.#shared("runtime", () => rootByRuntime(SECOND_ROUND_MS));
    const ownRoot = this.#ask(".", "NS", SECOND_ROUND_MS).then(noted);
    return await any([
      first,
      ...zonesAbove(name).map((zone) => this.#askRandom(zone, SECOND_ROUND_MS).then(noted).then(isAnswer)),
      // On a platform that lets no query of our own out, the runtime's word about the root is all there is.
      ownRoot.then(({ code }) => code === "silent" && root.then(isAnswer)),
      // It refuses what is outside its own zones, and did not refuse this name: so this is one of them, and broken.
      Promise.all([ownRoot, neutral]).then((both) =>
        ofName !== "refused" && both.every(({ code }) => code === "refused")
      ),
    ]);
  }

  #askRandom(zone: string, ms: number): Promise<Reply> {
    return this.#shared(`*.${zone}`, () => this.d.ask(`${randomLabel()}.${zone}`, "A", ms));
  }

  #ask(name: string, type: RecordType, ms: number): Promise<Reply> {
    return this.#shared(name, () => this.d.ask(name, type, ms));
  }

  #shared(key: string, ask: () => Promise<Reply>): Promise<Reply> {
    return this.#pending.getOrInsertComputed(
      key,
      () => ask().catch(() => SILENT).finally(() => this.#pending.delete(key)),
    );
  }
}

/** `a.b.example.org.` gives `b.example.org.` and `org.`. */
function zonesAbove(name: string): string[] {
  const labels = name.split(".");
  const above = labels.length > 2 ? [labels.slice(1), labels.slice(-2)].map((zone) => zone.join(".")) : [];
  return [...new Set(above)].filter((zone) => zone !== NEUTRAL_ZONE);
}
