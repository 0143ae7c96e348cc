/** Where Cloudflare can keep a Durable Object. The Worker reads these before it has loaded the settings' schemas. */

export const WORKERS_PLACEMENT = {
  PM_WORKERS_JURISDICTION: ["eu", "us", "fedramp", "fedramp-high"],
  PM_WORKERS_LOCATION: [
    "wnam",
    "enam",
    "sam",
    "weur",
    "eeur",
    "apac",
    "apac-ne",
    "apac-se",
    "oc",
    "afr",
    "me",
  ],
} as const;
