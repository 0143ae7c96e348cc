/** The modes and lifetimes that a portal link may have. */

/** Weakest first. */
export const PORTAL_MODES = ["read", "operate", "manage"] as const;

export const DEFAULT_LINK_MINUTES = 60;

/** A week. Who reads the mail later than that asks for a new link. */
export const MAX_LINK_MINUTES = 7 * 24 * 60;
