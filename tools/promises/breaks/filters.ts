import type { Break } from "../page.ts";

export const BREAKS: readonly Break[] = [
  {
    promise: "only what passes an endpoint's filter is sent",
    was: "judge.verdict(filter, data)",
    is: "null",
  },
  {
    promise: "the trace names the clause that says no",
    was: "...verdict }",
    is: 'rule: "filter" }',
  },
  {
    promise: "replay and recovery obey the filter on content",
    was: "verdict(event, target.row)",
    is: "verdict(event, { ...target.row, filter: null })",
  },
  {
    promise: "a filter has a bounded number of steps (L1)",
    was: "+ MAX_FILTER_STEPS",
    is: "+ Infinity",
  },
  {
    promise: "… and an event that needs more is dead, not left out (T1)",
    was: ' || verdict.rule === "filter_too_costly"',
    is: "",
  },
  {
    promise: "no tenant waits for another's filters (F1)",
    was: "? withFilters : plain",
    is: "? plain : plain",
  },
  {
    promise: "what filters had no time for is not lost (J1)",
    was: "this.jobs.putOff(job)",
    is: "void job",
  },
  {
    promise: "no filter is taken beside an older release (U1)",
    was: "if (text !== null)",
    is: "if (false)",
  },
];
