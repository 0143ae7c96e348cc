/** The routes of a promotion as typed calls. A store that the command opens itself gets a service in this process. */
import type * as z from "zod";
import {
  auditIds,
  type FinishRequest,
  type LaterChange,
  MAX_CHANGES_PER_REQUEST,
  MAX_WITHDRAWALS_PER_REQUEST,
  type Outcome,
  outcomes,
  type Standing,
  standing,
  type Waiting,
  waiting,
  type WalkCursor,
  walkProgress,
  type Withdrawals,
} from "../../actors/promotion/protocol.ts";
import type { Listening } from "../../lib/listen/listen.ts";
import { type ParsedConfig, Secret } from "../../lib/settings/config.ts";
import type { ProcessHost } from "../../service/host.ts";
import { openStore } from "../open_store.ts";
import { retryingTransport } from "../transfer/service_client.ts";
import type { Transport } from "../transfer/transfer_client.ts";
import type { HashOfOwner } from "./outbox_copies.ts";

export class PromotionClient {
  constructor(readonly transport: Transport) {}

  standing(): Promise<Standing> {
    return this.#call("standing", {}, standing);
  }

  waiting(): Promise<Waiting> {
    return this.#call("waiting", {}, waiting);
  }

  /** Those of the entries that the store has. */
  async known(entries: readonly Pick<LaterChange, "id">[]): Promise<Set<string>> {
    return new Set((await this.#call("known", { ids: entries.map(({ id }) => id) }, auditIds)).ids);
  }

  async *repeat(all: readonly LaterChange[]): AsyncGenerator<LaterChange & Outcome> {
    for (let i = 0; i < all.length; i += MAX_CHANGES_PER_REQUEST) {
      const changes = all.slice(i, i + MAX_CHANGES_PER_REQUEST);
      const response = await this.#call("repeat", { changes }, outcomes);
      yield* changes.map((change, at) => ({ ...change, ...response.outcomes[at]! }));
    }
  }

  async withdraw({ tenants, events }: Withdrawals): Promise<void> {
    for (let i = 0; i < Math.max(tenants.length, events.length); i += MAX_WITHDRAWALS_PER_REQUEST) {
      const end = i + MAX_WITHDRAWALS_PER_REQUEST;
      await this.transport("/promotion/withdraw", {
        tenants: tenants.slice(i, end),
        events: events.slice(i, end),
      });
    }
  }

  async cutOff(staging: boolean): Promise<void> {
    for (let cursor: WalkCursor | null = { step: 0, after: null }; cursor !== null;) {
      ({ next: cursor } = await this.#call("cut-off", { staging, cursor }, walkProgress));
    }
  }

  async finish(request: FinishRequest): Promise<void> {
    await this.transport("/promotion/finish", request);
  }

  async #call<T>(step: string, body: unknown, response: z.ZodType<T>): Promise<T> {
    return response.parse(await this.transport(`/promotion/${step}`, body));
  }
}

const NO_SERVER: Listening = { port: 0, close: () => Promise.resolve(), end() {} };

/** The service does not listen, deliver or log. @throws OperatorError as a start does */
export async function withLocalService<T>(
  host: ProcessHost,
  parsed: ParsedConfig,
  work: (client: PromotionClient, hashOfOwner: HashOfOwner) => Promise<T>,
): Promise<T> {
  (await openStore(host, parsed.store, { mustExist: true })).kv.close();
  const { createService } = await import("../../service/create_service.ts");
  const key = host.random.bytes(32).toHex();
  const service = await createService({ ...host, serve: () => Promise.resolve(NO_SERVER) }, {
    ...parsed,
    log: "off",
    pipeline: { ...parsed.pipeline, deliveries: false },
    secrets: { ...parsed.secrets, transferKey: new Secret(new TextEncoder().encode(key)) },
  });
  try {
    return await work(
      new PromotionClient(retryingTransport({ base: "http://localhost", key, send: service.fetch })),
      (tenant, owner) => service.services.erasures.hashOfOwner(tenant, owner),
    );
  } finally {
    await service.stop();
  }
}
