/** Lists in settings. A list may end with a comma, as it does when a template or a loop has written it. */

export const withoutFinalComma = (text: string): string => text.replace(/(?<=[^\s,])\s*,\s*$/, "");

/** Any other empty item stays, so that its setting refuses it. */
export const splitList = (text: string): string[] => withoutFinalComma(text).split(",");
