/** What a `TokenCache` keeps across restarts, and the port that stores it. Times are ms on the cache's own clock. */
import type { EndpointId } from "../../ids.ts";
import type { Outcome } from "../outcome.ts";
import type { ClientMethod } from "./client_authentication.ts";

/** Compared by identity: a server may issue the same text again. */
export interface Token {
  kind: "token";
  value: string;
  renewAt: number;
  usableUntil: number;
  expiresAt: number;
}

export interface TokenState {
  /** The time at which this state holds. */
  now: number;
  token: Token | null;
  /** The method that worked last. */
  method?: ClientMethod;
  /** The last token request, if it failed, and the backoff after it. */
  failure: { outcome: Outcome; since: number; until: number; postponesUntil: number } | null;
  /** Renewals since the receiver last accepted a token, and when the next may be. */
  rejections: { count: number; nextAt: number };
  minute: { renewals: number; endsAt: number };
}

export interface TokenStore {
  /** The state, with `now` advanced by its age. Null: none can be read for these credentials. Never rejects. */
  load(endpoint: EndpointId, version: string): Promise<TokenState | null>;
  /** Writes in the background, in the order of the calls. */
  save(endpoint: EndpointId, version: string, state: TokenState): void;
}
