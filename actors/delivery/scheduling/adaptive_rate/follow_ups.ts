/**
 * The requests that follow a refusal outside a pause, which tell a limit from refusals at any pace (F2). Pure. Times are
 * monotonic ms.
 *
 *   refused ─ soon ─▶ follow-up ─ … ─▶ accepted ─── longer than all that took ───▶ control request
 *
 * A limit refuses the follow-up too, so its run grows and begins a pause, whereas a bad event's run ends. No limit refuses the
 * control request, so its refusal shows that slowing down does not help.
 */
import { SECOND_MS } from "../../../../lib/limits.ts";
import { MAX_GAP_MS } from "./pace.ts";

/** A refused event waits this long for its return. So in a run of refusals, as much time between two requests is no idle time. */
export const RETURN_MS = SECOND_MS;
/** A follow-up keeps at most this part of the gap, so that several of them still meet a limit that was just reached. */
const FOLLOW_UP_PART = 1 / 4;
/** A bucket may have had most of a token left, so the control request waits this much longer. */
const CONTROL_FACTOR = 1.5;
/** Each wait of a control request includes the one before it, so without this bound it would grow for ever. */
const MAX_CONTROL_GAPS = 4;

interface Request {
  at: number;
  /** The time since the request before it, as far as the rate has demanded that time. */
  waitedMs: number;
  /** Later events wait for this one. */
  blocksOthers: boolean;
}

export class FollowUps {
  /** How long the refused requests since the last accepted one have waited. */
  waitedMs = 0;
  #acceptedAt = -Infinity;
  /** The time between the last two accepted requests, if others were refused between them. */
  #acceptedGapMs = 0;
  /** The distance of the control request. It is 0 if the next request is none. */
  #controlMs = 0;

  get hasAccepted(): boolean {
    return this.#acceptedAt > -Infinity;
  }

  /** Whether the first request after the last accepted one is a control request. */
  get hasControl(): boolean {
    return this.#controlMs > 0;
  }

  /** Whether no limit can refuse a request at this time. @param safeGapMs the distance that others than a control request need */
  isSafe(at: number, safeGapMs: number): boolean {
    return at - this.#acceptedAt >= Math.max(this.#acceptedGapMs, this.#controlMs || safeGapMs);
  }

  /**
   * @param usualShare of such requests that are refused at any pace
   * @returns how much of its gap the refused request gives back
   */
  refused({ waitedMs, blocksOthers }: Request, isFirst: boolean, gapMs: number, usualShare: number): number {
    const followUpMs = FOLLOW_UP_PART * gapMs * (1 - usualShare);
    this.waitedMs += isFirst || blocksOthers || gapMs === 0 ? waitedMs : Math.min(waitedMs, followUpMs);
    return gapMs - followUpMs;
  }

  /**
   * @param gapMs the current gap, or 0 if no control request should follow
   * @returns how much longer than that gap the next request waits
   */
  accepted({ at, waitedMs }: Request, isFollowUp: boolean, gapMs: number): number {
    const controlMs = Math.min(MAX_CONTROL_GAPS * gapMs, this.waitedMs + waitedMs);
    // A longer silence would cost more than it shows, and other instances would take it for a stalled service.
    this.#controlMs = CONTROL_FACTOR * controlMs <= MAX_GAP_MS ? controlMs : 0;
    this.#acceptedGapMs = isFollowUp ? at - this.#acceptedAt : 0;
    this.#acceptedAt = at;
    this.waitedMs = 0;
    return Math.max(0, CONTROL_FACTOR * this.#controlMs - gapMs);
  }
}
