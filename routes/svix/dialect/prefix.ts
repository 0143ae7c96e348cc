/** The start of every path of Svix's API. The HTTP server needs it without the rest of that code. */
export const SVIX_PREFIX = "/api/v1";
