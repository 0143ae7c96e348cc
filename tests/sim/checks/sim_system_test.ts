/** The seeds that follow those of the fast tier. */
import { sampled } from "../../support/sizes.ts";
import { RARE, SOMETIMES } from "../sometimes.ts";
import { assertSeedsHold, FAST_SEEDS } from "./seeds.ts";

const SEEDS = 525 - FAST_SEEDS;

Deno.test(`never lose, never leak: up to ${SEEDS} more seeds break no rule, and reach all but the rarest faults and branches`, () =>
  assertSeedsHold(
    { from: FAST_SEEDS + 1, count: SEEDS, atLeast: sampled(100, SEEDS) },
    [...SOMETIMES.filter((what) => !RARE.includes(what)), "fleet"],
  ));
