/** The oldest release that works with this one: on the same store, and as the service of this command (U1). */
export const PREVIOUS_RELEASE = "0.15.0";
