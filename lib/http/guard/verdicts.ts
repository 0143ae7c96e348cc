/** The cache of URL verdicts. */
import { makeLru } from "../../lru.ts";
import type { Network } from "../../private_networks.ts";
import { literalOf, type UrlVerdict } from "../ssrf/url.ts";

/** URL verdicts are pure, so they may be kept. Addresses are judged anew in every attempt (D3). */
const MAX_KEPT_CHARS = 2_000_000;
/** What a verdict counts beside its URL. So 10,000 endpoints with URLs of 70 characters fit. */
const VERDICT_CHARS = 128;

export interface Rules {
  judge(url: string): Judged;
  letIn: readonly Network[];
}

/** A verdict with the IP address that an allowed target has for its host, if it has one. */
type Judged =
  | Exclude<UrlVerdict, { ok: true }>
  | Extract<UrlVerdict, { ok: true }> & { literal: string | null };

export function keepVerdicts(judge: (url: string) => UrlVerdict): (url: string) => Judged {
  const kept = makeLru<string, Judged>(
    MAX_KEPT_CHARS,
    (judged) => VERDICT_CHARS + (judged.ok ? judged.url.href.length : 0),
  );
  return (url) => {
    const known = kept.get(url);
    if (known) return known;
    const verdict = judge(url);
    if (!verdict.ok) return verdict;
    const judged = { ...verdict, literal: verdict.allowed ? literalOf(verdict.url.hostname) : null };
    kept.set(url, judged);
    return judged;
  };
}
