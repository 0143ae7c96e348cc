/** Inline icons. They are decoration, so a word or a label always goes with one. */
import { raw } from "hono/html";
import type { Html } from "../table.ts";
import * as files from "./icon_files.ts";

export type IconName = keyof typeof files;

const SHAPES: ReadonlyMap<string, string> = new Map(
  Object.entries(files).map((
    [name, svg],
  ) => [name, String(svg).replace(/^[^]*?<svg[^>]*>|<\/svg>|\n */g, "")]),
);

export const Icon = ({ name, class: more = "" }: { name: IconName; class?: string }): Html => (
  <svg class={`icon ${more}`} viewBox="0 0 24 24" aria-hidden="true">{raw(SHAPES.get(name))}</svg>
);
