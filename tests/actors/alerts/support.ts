/** A world with one tenant, its endpoint, and a mailer whose replies a test scripts. */
import assert from "node:assert/strict";
import { FAILURES_TO_TELL } from "../../../actors/delivery/endpoints/notices.ts";
import type { SystemDeps } from "../../../actors/system.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { Email, MailFault } from "../../../lib/runtime/mailer.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { type Site, siteOf } from "../accounts/deletion/support.ts";
import { type Got, ORIGIN, Visitor } from "../../routes/console/support.ts";
import type { Answer } from "../../support/network.ts";
import { type World, world } from "../../support/world.ts";

export const HOOK = "https://hooks.example.com/in/T0KEN-in-the-path-1?key=s3cr3t/value";
export const OPS = "ops@example.com";

export class Mailbox {
  readonly accepted: Email[] = [];
  readonly tried: Email[] = [];
  reply: (email: Email, signal: AbortSignal) => MailFault | null | Promise<MailFault | null> = () => null;

  readonly deps: NonNullable<SystemDeps["email"]> = {
    from: { name: null, address: "alerts@example.com" },
    origin: () => ORIGIN,
    report() {},
    mailer: {
      verify: async () => null,
      send: async (email, signal) => {
        this.tried.push(email);
        const fault = await this.reply(email, signal);
        if (fault === null) this.accepted.push(email);
        return fault;
      },
    },
  };

  /** The alerts that an address got, in order: `failing`, `recovered`, `disabled`. */
  alerts(to = OPS): string[] {
    return this.accepted.filter((email) => email.to === to)
      .flatMap(({ subject }) => /no longer degraded|degraded|failing|recovered|disabled/.exec(subject) ?? []);
  }

  get last(): Email {
    return this.accepted.at(-1)!;
  }
}

export const confirmLink = (text: string): string => /\S+\/confirm\?token=\S+/.exec(text)![0];

export class Scene {
  constructor(
    readonly w: World,
    readonly site: Site,
    readonly mail: Mailbox,
    readonly tenant: TenantRow,
    readonly endpoint: EndpointRow,
  ) {}

  get ofEndpoint(): string {
    return `/v1/webhooks/${this.endpoint.id}/alert-recipients`;
  }

  get ofTenant(): string {
    return `/v1/tenants/${this.tenant.id}/alert-recipients`;
  }

  /** As a mail program does: without cookies or an origin. */
  async open(method: string, link: string, body?: string): Promise<Got> {
    return await new Visitor(this.site).send(method, link.slice(ORIGIN.length), {}, body);
  }

  async add(address: string, list = this.ofEndpoint): Promise<void> {
    await this.site.ok("POST", list, { addresses: [address] });
    await this.w.settle();
  }

  async subscribe(address = OPS, list = this.ofEndpoint): Promise<void> {
    await this.add(address, list);
    assert.equal((await this.open("POST", confirmLink(this.mail.last.text))).status, 200);
  }

  async statuses(list = this.ofEndpoint): Promise<string[]> {
    return (await this.site.ok("GET", list)).data.map(({ status }: { status: string }) => status);
  }

  async fail(answer: Answer = 502, events = FAILURES_TO_TELL): Promise<void> {
    await this.#deliver(answer, events);
  }

  async recover(): Promise<void> {
    await this.#deliver(204, 1);
  }

  async #deliver(answer: Answer, events: number): Promise<void> {
    this.w.net.at(HOOK, answer);
    await this.w.append(this.tenant, events, "owner", this.w.isolates.find(({ crashed }) => !crashed));
    await this.w.advance(2 * SECOND_MS);
  }
}

/** Its endpoint makes one attempt per event, so that only a test causes failures. */
export function scene(body: (s: Scene) => Promise<void>): () => Promise<void> {
  return () => {
    const mail = new Mailbox();
    return world(async (w) => {
      const tenant = await w.tenant(await w.partner());
      const endpoint = await w.endpoint(tenant, HOOK, { events: ["*"], retry_schedule: [] });
      await body(new Scene(w, await siteOf(w), mail, tenant, endpoint));
    }, { email: mail.deps });
  };
}
