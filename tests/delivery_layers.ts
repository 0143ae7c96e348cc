/** The folders of `actors/delivery`, from the inside out. Each imports only from those before it, types included. */
const FOLDERS = [
  "model", // the types that all others share
  "endpoints", // directory, secrets, health
  "attempts", // what is stored of an attempt, and when the next one is due
  "degradation", // finds degraded endpoints
  "matching", // which endpoints receive an event
  "transform", // an endpoint's own code
  "scheduling", // when work runs
  "order", // an owner's events, one after the other
  "pipeline", // hand-off, fan-out, deliver, record
  "catch_up", // early retries after an outage
  "listeners", // long polling
  "stats", // the backlog, hourly counts, charts
  "history", // lists, counts and traces of past events and attempts
  "resend", // replay, recovery, redrive, and the choice among them
  "cancel", // ends waiting deliveries
  "trials", // test deliveries, challenges, dry runs
  "repair", // of dropped deliveries
  "erasure", // of payloads, on request
  "retention", // deletes old rows
];

export const DELIVERY_LAYERS: [name: string, files: RegExp][] = [
  ...FOLDERS.map((folder): [string, RegExp] => [
    `actors/delivery/${folder}`,
    new RegExp(`^actors/delivery/${folder}/`),
  ]),
  ["actors/delivery", /^actors\/delivery\/[^/]+$/],
];
