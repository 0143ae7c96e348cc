/** A TCP proxy on loopback. It stands for the network between a client and a server, and fails as a network does. */
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { reservePort } from "../../../support/free_port.ts";

export class Link implements Disposable {
  readonly #server: Server = createServer({ noDelay: true }, (client) => this.#connect(client));
  readonly #sockets = new Set<Socket>();
  /** Sockets whose bytes are discarded until they close. */
  readonly #dead = new WeakSet<Socket>();
  /** The writes and closes that a partition holds back. Null: there is no partition. */
  #held: (() => void)[] | null = null;

  /** @param target the server's port. A change applies to new connections. */
  private constructor(readonly port: number, public target: number) {}

  static async to(target: number): Promise<Link> {
    const link = new Link(await reservePort(), target);
    await once(link.#server.listen(link.port, "127.0.0.1"), "listening");
    return link;
  }

  /** A server's URL with the port of this link. */
  through(url: string): string {
    return Object.assign(new URL(url), { port: this.port }).href;
  }

  /** Nothing passes from now on, and neither side is told. */
  partition(): void {
    this.#held ??= [];
  }

  /** Ends a partition. What was sent meanwhile arrives late, as after TCP's retransmissions. */
  heal(): void {
    const held = this.#held ?? [];
    this.#held = null;
    for (const pass of held) pass();
  }

  /** Ends a partition for new connections only, as when a firewall has lost its state. */
  healNewConnections(): void {
    for (const socket of this.#sockets) this.#dead.add(socket);
    this.heal();
  }

  #connect(client: Socket): void {
    const server = connect({ host: "127.0.0.1", port: this.target, noDelay: true });
    this.#forward(client, server);
    this.#forward(server, client);
  }

  #forward(from: Socket, to: Socket): void {
    const pass = (step: () => void) => this.#held === null ? step() : this.#held.push(step);
    this.#sockets.add(from);
    from.on("data", (bytes) => pass(() => to.writable && !this.#dead.has(from) && to.write(bytes)));
    from.on("error", () => {}); // "close" follows
    from.on("close", () => {
      this.#sockets.delete(from);
      pass(() => to.end());
    });
  }

  [Symbol.dispose](): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
