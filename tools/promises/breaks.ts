/** One or two faults for each invariant of docs/decisions/invariants.md. No entry names a file, so files may move. */

export interface Break {
  invariant: string;
  /** What goes wrong with this change. */
  fault: string;
  /** Text that occurs once in the source. White space may differ. */
  was: string;
  /** Its replacement. */
  is: string;
  /** How the name of the test that must fail goes on after the invariant and a colon. */
  test: string;
}

export const BREAKS: readonly Break[] = [
  {
    invariant: "O1",
    fault: "state is written outside the event's commit",
    was: "for (const { write } of this.#writes.values()) writes.push(write);",
    is:
      "for (const { write: w } of this.#writes.values()) this.deps.kv.atomic().set(w.key, w.value).commit();",
    test: "a commit that fails leaves neither state, event nor job",
  },
  {
    invariant: "O2",
    fault: "the owner's counter does not advance",
    was: "setRow(key, this.seq)",
    is: "setRow(key, this.meta.seq)",
    test: "per owner across types",
  },
  {
    invariant: "O3",
    fault: "the envelope is serialized again for each attempt",
    was: "const body = forwarded?.body ?? output?.body ?? bodyFor(target.row, event);",
    is:
      "const body = new TextEncoder().encode(JSON.stringify(JSON.parse(new TextDecoder().decode(event.body))));",
    test: "every attempt and every replay sends the same bytes",
  },
  {
    invariant: "O4",
    fault: "the producer's id becomes the webhook-id",
    was: "id: event.id ?? idOfKey(key)",
    is: "id: event.id ?? event.event_id ?? idOfKey(key)",
    test: "whatever ids producers give",
  },
  {
    invariant: "J1",
    fault: "slow attempts leave their Fanout job and get no Deliver job",
    was: "this.jobs.handOver(claim, handover);",
    is: "",
    test: "a slow endpoint's attempts move to Deliver rows",
  },
  {
    invariant: "J1",
    fault: "a partial record does not rewrite its job row, so its loss in a failover goes unnoticed",
    was: "if (!close) return this.#keepOpen(claim);",
    is: "if (!close) return;",
    test: "the first seeds with a failover",
  },
  {
    invariant: "J2",
    fault: "a job row is deleted while some of its results are open",
    was: "if (!close) return this.#keepOpen(claim);",
    is: "",
    test: "after a crash with half of a job recorded",
  },
  {
    invariant: "J3",
    fault: "a claim does not move the due time",
    was: "deps.now() + VISIBILITY_MS",
    is: "deps.now()",
    test: "a claim is the row under a later due time",
  },
  {
    invariant: "J4",
    fault: "a visit deletes a wake-up that was written again",
    was: "commit({ checks, writes })).ok && checks.length",
    is: "commit({ checks: [], writes })).ok && checks.length",
    test: "a wake-up that another instance writes again",
  },
  {
    invariant: "W1",
    fault: "a commit whose response was lost counts as not applied",
    was: "return value === number ? versionstamp : null;",
    is: "return null;",
    test: "a commit that was written is told so",
  },
  {
    invariant: "D1",
    fault: "two results of one delivery are both recorded",
    was: "if (this.#deliveries.has(name)) return null;",
    is: "",
    test: "two fan-outs of one event",
  },
  {
    invariant: "D2",
    fault: "a cached endpoint is used however old it is",
    was: "if (left > 0) return target;",
    is: "return target;",
    test: "a claimed job of an endpoint disabled or deleted",
  },
  {
    invariant: "D3",
    fault: "an address is reused from an earlier attempt",
    was: "await lookUp(this.url.hostname, this.#lookupLimitMs, this.d), letIn",
    is:
      "(this.url as { kept?: Awaited<ReturnType<typeof lookUp>> }).kept ??= await lookUp(this.url.hostname, this.#lookupLimitMs, this.d), letIn",
    test: "DNS rebinding",
  },
  {
    invariant: "D4",
    fault: "an internal fault is recorded as a failed attempt",
    was: 'case "ours":',
    is:
      'case "ours": return { kind: "failed", delivery, error: "connect", httpStatus: null, durationMs, at };',
    test: "a fault on our side uses no attempt",
  },
  {
    invariant: "C1",
    fault: "an early attempt that fails counts as a scheduled one",
    was: "if (isEarly(item, at)) return retryAfterEarly(result, now);",
    is: "",
    test: "a bad event in the backlog stops nothing",
  },
  {
    invariant: "C2",
    fault: "a catch-up goes on while the endpoint fails again",
    was: "FAILURES_TO_STOP[row.cause] - failuresSinceStart(row, health)",
    is: "Infinity",
    test: "a receiver that succeeds once and is down again",
  },
  {
    invariant: "C3",
    fault: "an event that fails alone is probed",
    was:
      "if (seen === 1 && !(stream && (stream.row?.last ?? 0) > line.seq)) return row && now + MAX_PAUSE_MS;",
    is: "",
    test: "a single failing event keeps its schedule",
  },
  {
    invariant: "Q1",
    fault: "an event overtakes the one that its owner waits for",
    was: "&& (row.head === undefined || seq < seqOf(row.head))",
    is: "",
    test: "an event that fails holds up its owner alone",
  },
  {
    invariant: "S1",
    fault: "a tenant's endpoint matches every tenant's events",
    was: "event.tenant === endpoint.tenant_id &&",
    is: "",
    test: "scope, type, identity and state of an endpoint decide",
  },
  {
    invariant: "S2",
    fault: "an application's event passes for a source's if it names that owner",
    was: 'kind === "source" && owner === source',
    is: "owner === source",
    test: "only what the source verified",
  },
  {
    invariant: "H1",
    fault: "a held store starts with its deliveries on",
    was: "if (liveState.hold === null) return { ...foundation, liveState };",
    is: "if (liveState) return { ...foundation, liveState };",
    test: "a backup accepts events and sends none",
  },
  {
    invariant: "P1",
    fault: "a job row carries the envelope",
    was: "item: { event: key, id, type,",
    is: "item: { event: key, id, type, body: new TextDecoder().decode(event.body),",
    test: "rows, doorbells and dead letters carry pointers",
  },
  {
    invariant: "R1",
    fault: "events older than the window are replayed",
    was: "return event.at >= d.now() - await d.windowOf(event) ?",
    is: "return true ?",
    test: "the window counts from occurred_at",
  },
  {
    invariant: "F1",
    fault: "one tenant may take every free slot",
    was: "if (tenant.attempts >= this.perTenant) return null;",
    is: 'return "main";',
    test: "a tenant alone uses everything, and a newcomer starts at once",
  },
  {
    invariant: "F2",
    fault: "every failure shrinks the endpoint's concurrency",
    was: "if (round === null || this.breaker.isOpen) return;",
    is:
      'if (outcome !== "succeeded") this.#overloaded("errors", this.#limit - 1); if (round === null) return;',
    test: "the fleets of the first seeds",
  },
  {
    invariant: "F2",
    fault: "hanging endpoints may fill every slot",
    was: "const reserve = Math.floor(total / 4);",
    is: "const reserve = 0;",
    test: "the fleets of the first seeds",
  },
  {
    invariant: "F3",
    fault: "a refused event waits for its schedule",
    was: "result.returns = refusals.returnOf(result);",
    is: "refusals.returnOf(result);",
    test: "events wait little longer than they must",
  },
  {
    invariant: "F4",
    fault: "a new event waits for the pause that bad events have caused",
    was: "const isFresh = !isRetry(item) &&",
    is: "const isFresh = !isRetry(item) && at < 0 &&",
    test: "sixty events that always get",
  },
  {
    invariant: "V1",
    fault: "work that outlives its request keeps its permits",
    was: "if (!this.#ended) return; this.#hold(null);",
    is: "return;",
    test: "the first seeds with a long outage",
  },
  {
    invariant: "T1",
    fault: "what a disabled endpoint misses is not counted",
    was: 'if (missed) return { kind: "missed", delivery }',
    is: 'if (missed) return { kind: "nothing", delivery }',
    test: "what a disabled endpoint would have received",
  },
  {
    invariant: "T2",
    fault: "an endpoint's status ignores its delay",
    was: "if (row.delayed !== undefined) return DELAY_REASONS[row.delayed.cause];",
    is: "",
    test: "an endpoint is degraded, and then healthy again",
  },
  {
    invariant: "L1",
    fault: "a request's CPU budget is not enforced",
    was: "runWithin(patienceMs, work, clock)",
    is: "runWithin(20 * patienceMs, work, clock)",
    test: "work without end is ended",
  },
  {
    invariant: "U1",
    fault: "the store's version rises while an older release runs",
    was: "if (heartbeats.some(({ value: { store_version = 0 } }) => store_version < next.version)) return;",
    is: "",
    test: "the version rises once the older instance",
  },
  {
    invariant: "K1",
    fault: "deletions go by the wall clock",
    was: "Math.floor(this.confirmed() - this.#state.lag)",
    is: "this.now()",
    test: "the first seeds with a wrong clock",
  },
  {
    invariant: "K1",
    fault: "jobs from a clock that was ahead stay where they are",
    was: "[rewindRows(paced), rewindJobs(paced)]",
    is: "[rewindRows(paced)]",
    test: "the first seeds with a wrong clock",
  },
  {
    invariant: "K2",
    fault: "the commit that ends a delivery does not count it",
    was: 'if (result.kind === "dead") this.losses.addEnded(result);',
    is: "",
    test: "deliveries that expire at a paused endpoint",
  },
  {
    invariant: "K3",
    fault: "a damaged row fails every read that meets it",
    was: "return await this.handler.row(row as KvEntry<unknown>, remedyOf(row.key));",
    is: "throw new DamagedRowError(row.key);",
    test: "the first seeds with damaged rows",
  },
];
