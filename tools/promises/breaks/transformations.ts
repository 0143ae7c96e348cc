import type { Break } from "../page.ts";

export const BREAKS: readonly Break[] = [
  {
    promise: "what an endpoint's code makes is signed and sent",
    was: "headersOf({ id: event.id, body }",
    is: "headersOf(event",
  },
  {
    promise: "… also by a test",
    was: "{ test: true, output }",
    is: "{ test: true }",
  },
  {
    promise: "its headers obey the rules of an endpoint's own",
    was: "checkHeaders(headers)",
    is: "checkHeaders({})",
  },
  {
    promise: "a retry sends the same output, whatever becomes of the code (O3)",
    was: "sent.value?.version ?? (item.attempt === item.first ? codeVersionOf(row) : null)",
    is: "codeVersionOf(row)",
  },
  {
    promise: "… and so does a replay",
    was: "sent.value?.version ??",
    is: "(item.replay ? null : sent.value?.version) ??",
  },
  {
    promise: "… and across a crash",
    was: "if (!isKept)",
    is: "if (false)",
  },
  {
    promise: "… and when two instances run it",
    was: "found.map(",
    is: "found.slice(0, 1).map(",
  },
  {
    promise: "an error of the code uses no attempt, and its event waits (T1)",
    was: " && !waitsForCode(parked, target.row)",
    is: "",
  },
  {
    promise: "… no longer than its replay window",
    was: "d.now() > event.at + await d.windowOf(event)",
    is: "false",
  },
  {
    promise: "a busy machine is no error of the code (D4)",
    was: 'isOver() ? tooLong : { kind: "busy" }',
    is: "tooLong",
  },
  {
    promise: "… and the event comes again",
    was: '"busy") return null;',
    is: '"busy") return { error: "busy" };',
  },
  {
    promise: "hostile code holds up nobody (L1)",
    was: "runWithin(time.clockMs,",
    is: "runWithin(300,",
  },
  {
    promise: "code has 32 MB of memory",
    was: "maximum: CODE_MEMORY_BYTES",
    is: "maximum: 4 * CODE_MEMORY_BYTES",
  },
  {
    promise: "nothing of a run is left in the sandbox",
    was: "!page.equals(before)",
    is: "false",
  },
  {
    promise: "tenants share the sandbox by time (F1)",
    was: "tookMs > SHORT_MS",
    is: "false",
  },
  {
    promise: "outputs leave with retention",
    was: "if (transformed)",
    is: "if (false)",
  },
  {
    promise: "… and with an erasure",
    was: "if (await eraseOutputs(d, owner, row)) return;",
    is: "",
  },
  {
    promise: "… also one while the code runs",
    was: "found.map(",
    is: "found.slice(1).map(",
  },
  {
    promise: "a try-out shows no event that the endpoint may not get (S1)",
    was: "(await receivable(target, ofType, d)).map(({ key }) => key)",
    is: "ofType",
  },
  {
    promise: "… and none to a key that may not read events",
    was: 'demand(key, "events:read");',
    is: "",
  },
  {
    promise: "each version of code says who made it",
    was: "by: author",
    is: "by: null",
  },
  {
    promise: "no code is taken beside an older release (U1)",
    was: 'demandObeyed(d.schema, "a transformation");',
    is: "",
  },
  {
    promise: "an event pings nobody through ready code",
    was: "parse: []",
    is: 'parse: ["everyone"]',
  },
  {
    promise: "an endpoint without code reads nothing for it",
    was: "(transformation.removed_at ?? Infinity)",
    is: "Infinity",
  },
];
