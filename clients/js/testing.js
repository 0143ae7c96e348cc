// @ts-self-types="./testing.d.ts"
/** The test kit: a client that records events, a throwaway service with a receiver, the outbox, and signed requests. */
export { Outbox } from "./internal/testing/outbox.js";
export { RecordingPylota } from "./internal/testing/recorder.js";
export { startService } from "./internal/testing/running_service.js";
export { sign } from "./internal/testing/sign.js";
