import type { Break } from "../page.ts";

export const BREAKS: readonly Break[] = [
  {
    promise: "what a request causes has one budget, and what goes beyond is ended (L1)",
    was: "runWithin(patienceMs, work, clock)",
    is: "runWithin(20 * patienceMs, work, clock)",
  },
  {
    promise: "… pieces of many requests do not add up to a stall",
    was: "if (this.#spentMs < this.roundMs) return",
    is: "return",
  },
  {
    promise: "… through the API, with bodies and schemas made to be slow",
    was: "(worstMs, work) => budget.run(worstMs, work, tooSlow)",
    is: "(_worstMs, work) => Promise.resolve(work())",
  },
  {
    promise: "a large body is read in pieces",
    was: "if (comma !== -1 && i - at > PIECE_CHARS) return comma;",
    is: "if (i - at > PIECE_CHARS) return i;",
  },
  {
    promise: "a pattern that is too dear is refused when it is registered",
    was: "compiled.tooDear.length > 0 && !again",
    is: "false",
  },
  {
    promise: "the answer names what took too long",
    was: "const refusal = () => tooSlow(at, type);",
    is: "const refusal = undefined;",
  },
  {
    promise: "an erasure goes on until it is complete",
    was: "if (turns === before) return turns;",
    is: "return turns;",
  },
  {
    promise: "… after a restart at once",
    was: "if (goOn) chores.beginAll();",
    is: "void goOn;",
  },
  {
    promise: "… and seconds after a process died in the middle of it",
    was: "by: d.jobs.instance,",
    is: "",
  },
  {
    promise: "… with many messages a commit",
    was: "const limit = eventsPerCommit(d);",
    is: "const limit = 1;",
  },
  {
    promise: "… and takes turns with other requests (F1)",
    was: "< TURN_MS; //",
    is: "< Infinity; //",
  },
];
