/**
 * An application that changes rows of its own and emits an event for each change, in one transaction: over 16
 * connections, while its server is killed. Its ledger says what committed, and in which order.
 */
import { Connection, PgError } from "../../../../lib/postgres/connection.ts";
import outbox from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { pause, within } from "../../../support/within.ts";

const CONNECTIONS = 16, OWNERS = 200, TENANTS = 8, AGAIN_MS = 200;
export const TYPE = "order.paid";

const TABLES = `
  create table orders (id int primary key, step int not null default 0);
  insert into orders select generate_series(0, ${OWNERS - 1});
  create table ledger (token text primary key, owner text not null, step int not null, data text not null);`;

/** A change that committed. An owner's steps count from 1, in the order of its commits. */
export interface Change {
  token: string;
  owner: string;
  step: string;
  /** What was emitted, as it was written. */
  data: string;
}

const below = (count: number): number => Math.floor(Math.random() * count);
const oneIn = (count: number): boolean => below(count) === 0;
const open = (url: string) => Connection.open(url, postgresPorts);

export class Emitter implements AsyncDisposable {
  /** Events whose commit was answered. Others may have committed, too. */
  readonly committed = new Set<string>();
  /** With so many it waits. */
  allowed = 0;
  #ended = false;
  readonly #running: Promise<unknown>;

  private constructor(readonly url: string) {
    this.#running = Promise.all(Array.from({ length: CONNECTIONS }, (_, i) => this.#work(i)));
    this.#running.catch(() => {}); // `end` throws it
  }

  /** Installs the outbox, makes its own tables and begins to work. */
  static async start(url: string): Promise<Emitter> {
    const db = await open(url);
    await db.run(outbox);
    await db.run(TABLES);
    db.close();
    return new Emitter(url);
  }

  /** Finishes what is under way. @returns all that committed */
  async end(): Promise<Change[]> {
    this.#ended = true;
    await within("the application ends", this.#running);
    const db = await open(this.url),
      ledger = await db.rows<Change>("select * from ledger order by owner, step");
    db.close();
    return ledger;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended = true;
    await within("the application ends", this.#running.catch(() => {}));
  }

  /** How many events wait for the relay. */
  async waiting(): Promise<number> {
    const db = await open(this.url), [row] = await db.rows("select count(*) as waiting from pylota.outbox");
    db.close();
    return Number(row!.waiting);
  }

  async #work(worker: number): Promise<void> {
    let db: Connection | null = null;
    for (let n = 0; !this.#ended; n++) {
      if (this.committed.size >= this.allowed) {
        await pause(AGAIN_MS);
        continue;
      }
      try {
        db ??= await open(this.url);
        for (const token of await transact(db, `${worker}-${n}`)) this.committed.add(token);
      } catch (error) {
        // Class 57: the server stops or starts. Anything but a PgError: it is away.
        if (error instanceof PgError && !error.code.startsWith("57")) throw error;
        db?.close();
        db = null;
        await pause(AGAIN_MS);
      }
    }
    db?.close();
  }
}

/** One transaction: up to four orders take a step. @returns the events that committed */
async function transact(db: Connection, name: string): Promise<string[]> {
  const orders = Array.from({ length: 1 + below(4) }, () => below(OWNERS)).sort((a, b) => a - b);
  const tokens = orders.map((_, i) => `${name}-${i}`);
  const isLong = oneIn(100);
  // Who emits before it has locked the orders may commit after others that change them.
  const isEarly = isLong || oneIn(2);
  await db.run("begin");
  if (isEarly) { for (const [i, order] of orders.entries()) await emit(db, order, tokens[i]!); }
  if (isLong) await pause(1_000 + below(2_000));
  for (const [i, order] of orders.entries()) {
    if (oneIn(5)) {
      await db.run("savepoint attempt");
      await takeStep(db, order, `${name}-undone-${i}`);
      await emit(db, order, `${name}-undone-${i}`);
      await db.run("rollback to attempt");
    }
    await takeStep(db, order, tokens[i]!);
    if (!isEarly) await emit(db, order, tokens[i]!);
  }
  const isUndone = oneIn(10);
  await db.run(isUndone ? "rollback" : "commit");
  return isUndone ? [] : tokens;
}

const ownerOf = (order: number): string => `order-${order}`;
/** Text that no parser and printer would leave as it is. */
const dataOf = (token: string): string => `{"token" : "${token}", "2": 42.50, "1": [1e2, "\\u00fc/ü"]}`;

const emit = (db: Connection, order: number, token: string) =>
  db.rows("select pylota.emit($1, $2, $3, $4)", [
    `customer-${order % TENANTS}`,
    ownerOf(order),
    TYPE,
    dataOf(token),
  ]);

const takeStep = (db: Connection, order: number, token: string) =>
  db.rows(
    `with done as (update orders set step = step + 1 where id = $1 returning step)
      insert into ledger select $2, $3, step, $4 from done`,
    [`${order}`, token, ownerOf(order), dataOf(token)],
  );
