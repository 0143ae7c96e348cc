/** What the settings reference and `.env.example` say about an environment variable. */
import type { Variables } from "../config_vars.ts";

export interface Description {
  /** What it does, in Markdown. Links are relative to `docs/`. */
  about: string;
  /** What it accepts. Left out where the schema tells: a choice, or a whole number in a range. */
  values?: string;
  /** The value that applies when it is not set. A test checks that setting it changes nothing. */
  default?: string | number;
  /** What applies when it is not set, in words: where `default` is absent or has exceptions. */
  unset?: string;
  /** Its value in `.env.example`, for a variable without a default. */
  example?: string;
}

export interface Group {
  heading: string;
  /** Markdown that holds for the whole group. */
  intro?: string;
  settings: { readonly [Name in keyof Variables]?: Description };
}
