/**
 * The portal's style for one colour of an application. The page may have no style of its own, so this is a file that
 * the colour names: `/console/assets/theme-0f766e.css`.
 */
import { contrast, type Hex, READABLE, standingOut, textOn } from "../../lib/colour.ts";

/** The backgrounds of links (`tokens.css`): the page, a card, what is raised, and the four tones of a notice. */
const GROUNDS = {
  light: ["#f9fafb", "#ffffff", "#e8eaee", "#e6f6ed", "#fef1d6", "#fdebeb", "#e8f1fd"],
  dark: ["#101114", "#16181c", "#272a31", "#14291f", "#30250f", "#351a1b", "#17253b"],
} as const;
/** A button has to be seen as one. Its text is what has to be read. */
const SEEN = 1.4;

export interface Shades {
  /** Of links, and of the mark at what is current. */
  text: Hex;
  /** Of the button that goes on. */
  fill: Hex;
  onFill: Hex;
  hover: Hex;
}

function shadesOn(colour: Hex, grounds: readonly Hex[]): Shades {
  const fill = standingOut(colour, grounds[1]!, SEEN), onFill = textOn(fill);
  return {
    text: grounds.reduce((text, ground) => standingOut(text, ground, READABLE), colour),
    fill,
    onFill,
    hover: standingOut(fill, onFill, Math.min(21, 1.15 * contrast(fill, onFill))),
  };
}

export const themeOf = (colour: Hex): Record<"light" | "dark", Shades> => ({
  light: shadesOn(colour, GROUNDS.light),
  dark: shadesOn(colour, GROUNDS.dark),
});

export const themePath = (colour: Hex): string => `/console/assets/theme-${colour.slice(1)}.css`;

/** Null: the file's name names no colour. */
export function themeCss(file: string): string | null {
  const [, digits] = /^theme-([0-9a-f]{6})\.css$/.exec(file) ?? [];
  if (digits === undefined) return null;
  const { light, dark } = themeOf(`#${digits}`);
  const pair = (shade: "text" | "fill" | "onFill" | "hover") => `light-dark(${light[shade]}, ${dark[shade]})`;
  return `:root {
  --accent: ${pair("text")};
  --accent-strong: ${pair("fill")};
  --accent-hover: ${pair("hover")};
  --on-accent: ${pair("onFill")};
}
`;
}
