/**
 * Pylota webhooks as a library.
 *
 * - {@link makeOutbox} appends an event inside your own `kv.atomic()`: the event exists if and only if your
 *   change committed. A service on the same KV delivers it.
 * - {@link sharedFile} is for a KV file that your application and the service both write to.
 * - {@link sign} and {@link verify} are for senders and receivers of [Standard
 *   Webhooks](https://www.standardwebhooks.com).
 *
 * `examples/orders` is a small application that uses all of them.
 *
 * @module
 */
export {
  type AppendedEvent,
  makeOutbox,
  type Outbox,
  OutboxError,
  type OutboxEvent,
  type OutboxOptions,
} from "./runtimes/deno/library/outbox.ts";
export { sharedFile } from "./runtimes/deno/library/shared_file.ts";
export {
  type Message,
  sign,
  type Verified,
  verify,
  type VerifyOptions,
  type WebhookHeaders,
  WebhookVerificationError,
} from "./runtimes/deno/library/webhooks.ts";
export type { VerifyFault } from "./lib/signing/verify.ts";
