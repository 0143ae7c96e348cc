/**
 * A store behind a network, as the rest of the system may use it: the result of every commit is known, and no
 * read waits for ever.
 */
import { type Kv, type KvEntry, type KvListOptions, type KvListSelector, restOf } from "../kv.ts";
import { Answers } from "./answers.ts";
import type { StorePorts } from "./driver.ts";
import { KnownCommits } from "./known_commits.ts";

/**
 * @param kv a client of the store, or a simulated one
 * @param truthful see `KnownCommitsDeps`
 */
export function overNetwork(
  kv: Kv,
  ports: Omit<StorePorts, "random">,
  truthful = false,
): { kv: Kv; answers: Answers } {
  const answers = new Answers(ports.timers, ports.clock);
  const commits = new KnownCommits(kv, { ...ports, instance: ports.ids.ulid(), answers, truthful });
  const port: Kv = {
    get: (key) => answers.read(() => kv.get(key)),
    getMany: (keys) => answers.read(() => kv.getMany(keys)),
    list: (selector, options) => inPages(kv, answers, selector, options),
    listenQueue: (handler) => kv.listenQueue(handler),
    atomic: () => commits.atomic(),
    close: () => (answers.close(), kv.close()),
  };
  if (kv.reserve) port.reserve = kv.reserve.bind(kv); // it has deadlines of its own, and must not be repeated
  if (kv.reserving) port.reserving = kv.reserving.bind(kv);
  if (kv.server) port.server = kv.server.bind(kv);
  if (truthful) {
    port.onFailover = (listener) => {
      commits.failoverListeners.push(listener);
      kv.onFailover?.(listener);
    };
  }
  return { kv: port, answers };
}

const PAGE = 100;

/**
 * Each page is a read of its own, which can be made again. Where it goes on is said by a key: for a row whose
 * key begins all others that are listed, the cursor of Deno's client is empty, and means the first page.
 */
async function* inPages<T>(
  kv: Kv,
  answers: Answers,
  selector: KvListSelector<T>,
  options: KvListOptions = {},
): AsyncGenerator<KvEntry<T>> {
  let left = options.limit ?? Infinity, rest = selector;
  while (left > 0) {
    const limit = Math.min(left, options.batchSize ?? PAGE), from = rest;
    const page = await answers.read(() =>
      Array.fromAsync(kv.list(from, { ...options, limit, batchSize: limit }))
    );
    yield* page;
    if (page.length < limit) return;
    left -= limit;
    const last = page.at(-1)!.key;
    rest = restOf(selector, last, options.reverse);
  }
}
