/**
 * The reference model. It sees every commit, request and answer, and checks the invariants at once
 * (docs/decisions/invariants.md). Of the pipeline it shares only the keys and the rows' formats.
 */
import type { AttemptError } from "../../lib/failures/attempt_errors.ts";
import { type Rollback, saveEntries, together } from "./checkpoint.ts";
import { AttemptBlocks } from "./attempt_blocks.ts";
import { CatchUpRules } from "./catch_up_rules.ts";
import { CodeRules } from "./code.ts";
import { DeliveryRules } from "./delivery_rules.ts";
import { Facts, type ModelDeps, type Standstill } from "./facts.ts";
import type { Receipt } from "./net.ts";
import { IndexRules } from "./index_rules.ts";
import { OrderRules } from "./order_rules.ts";
import { QueueRules } from "./queue_rules.ts";
import { RateRules } from "./rate_rules.ts";
import { RetryRules } from "./retry_rules.ts";
import { RowRules } from "./row_rules.ts";
import type { Landed } from "./store.ts";
import { WireRules } from "./wire_rules.ts";

export { isTerminal } from "./delivery_rules.ts";
export { CANARY, type Violation } from "./facts.ts";

export class Model extends Facts {
  readonly rows = new RowRules(this);
  readonly blocks = new AttemptBlocks(this);
  readonly index = new IndexRules(this);
  readonly code = new CodeRules(this);
  readonly wire = new WireRules(this, this.code);
  readonly deliveries = new DeliveryRules(this, (delivery, row) => {
    this.wire.charged(delivery, row);
    this.catchUps.recorded(delivery, row);
    this.retries.recorded(delivery, row, this.catchUps.earlyAttempts(delivery, row));
  });
  readonly catchUps = new CatchUpRules(this);
  readonly retries = new RetryRules(this, (host, id) => this.wire.answeredWith(host, "succeeded", id));
  readonly rates = new RateRules(this);
  readonly queues = new QueueRules(this);
  readonly order = new OrderRules(this, this.deliveries);

  constructor(d: ModelDeps) {
    super(d);
  }

  /** What was sent and what receivers responded does not roll back. */
  override checkpoint(): Rollback {
    const rules = [this.order, this.rows, this.code, this.wire, this.catchUps, this.queues];
    return together(
      ...rules.map((rule) => rule.checkpoint()),
      saveEntries(this.deliveries.owed),
      super.checkpoint(),
    );
  }

  landed({ changes, messages, underWay }: Landed): void {
    const { gone, touched } = this.deliveries.moved(changes);
    const told = this.blocks.told(changes);
    const created = this.rows.landed(told, underWay);
    this.index.landed(changes);
    this.code.landed(changes);
    this.queues.landed(changes);
    this.rates.landed(changes);
    this.catchUps.landed(changes);
    this.deliveries.landed(told, created, gone, touched);
    this.order.landed(told, created);
    for (const { value } of messages) this.rows.rung(value);
  }

  sending(host: string, body: Uint8Array, webhookId: string, frozen: Standstill): void {
    this.wire.sending(host, body, webhookId, frozen);
    this.order.sending(host, this.code.eventOf(host, webhookId, body));
  }

  received(receipt: Receipt): void {
    this.wire.received(receipt);
  }

  answeredWith(host: string, error: AttemptError | "succeeded", webhookId: string): void {
    this.wire.answeredWith(host, error, webhookId);
  }

  asked(host: string, webhookId: string, seconds: number): void {
    this.wire.asked(host, webhookId, seconds);
  }

  secretFailed(sealed: string): void {
    this.wire.secretFailed(sealed);
  }
}
