import type { Break } from "../page.ts";

export const BREAKS: readonly Break[] = [
  {
    promise: "an owner's next event is sent when the result of the one before is committed (Q1)",
    was: " && (row.head === undefined || seq < seqOf(row.head))",
    is: "",
  },
  {
    promise: "… with that commit, not with a timer",
    was: "this.d.open({ ...claim, versionstamp })",
    is: "void claim",
  },
  {
    promise: "… also when the later one is fanned out first",
    was: " && seqOf(head) < firstUnseen(rest)",
    is: "",
  },
  {
    promise: "… also for events in an application's own commit",
    was: "await ordersOf(kv, tenant)",
    is: "null",
  },
  {
    promise: "a dead event stops its owner where the endpoint says so",
    was: 'on_dead === "stop"',
    is: 'on_dead === "continue"',
  },
  {
    promise: "one event can be skipped",
    was: "await cancelJobs(ref.endpoint, isItemOf(place), d) > 0",
    is: "false",
  },
  {
    promise: "past events are sent by sequence, and new ones wait behind them",
    was: "if (line && !cancelled) {",
    is: "if (false) {",
  },
  {
    promise: "… also those that a recovery has not found yet",
    was: "if (row.holds === undefined) return null;",
    is: "return null;",
  },
  {
    promise: "what waits goes on when the order ends",
    was: "orderOf(row) !== ref.order",
    is: "false",
  },
  {
    promise: "a replay lets nothing overtake a request that is open",
    was: "isOpen ? now + DEADLINE_MS : 0",
    is: "0",
  },
  {
    promise: "a line outlasts a fail-over of the store",
    was: "line.row = null",
    is: "void 0",
  },
  {
    promise: "a record notices what others have changed in a line",
    was: "writes.push(LINES_CHANGED)",
    is: "void 0",
  },
];
