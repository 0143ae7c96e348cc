/** The folders of `actors/delivery`, from the inside out. Each imports only from those before it, types included. */
const FOLDERS = [
  "model", // the types that all others share
  "endpoints", // directory, secrets, health
  "attempts", // what is stored of an attempt, and when the next one is due
  "incidents", // of degraded endpoints
  "matching", // which endpoints receive an event
  "transform", // an endpoint's own code
  "scheduling", // when work runs
  "order", // an owner's events, one after the other
  "pipeline", // hand-off, fan-out, deliver, record
  "catch_up", // early retries after an outage
  "listeners", // long polling
  "operator", // replay, recovery, cancel, trace
  "history", // lists and counts of past events and attempts
  "resend", // picks a catch-up, a recovery or a replay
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
