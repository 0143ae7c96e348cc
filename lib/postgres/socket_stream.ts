/** A connected `Socket` as the stream that `pg` takes in its `stream` option. */
import { Buffer } from "node:buffer";
import { EventEmitter } from "node:events";
import { closedByServer } from "./dial.ts";
import type { Login } from "./login/login.ts";
import { MessageGuard } from "./message_guard.ts";
import { closeQuietly, type Socket } from "./sockets.ts";

/** Failures go to the stream's owner, not to `pg`, which would replace their causes with its own messages. */
export interface StreamOwner {
  /** Complete messages, valid during the call. The owner emits as `data` those that are for `pg`. */
  received(messages: Buffer): void;
  /** The socket failed, or the server closed it. */
  lost(error: Error): void;
  /** The guard, the login or `pg`'s parser threw on what the server sent. */
  violated(error: Error): void;
}

export class SocketStream extends EventEmitter {
  /** False after `end`. */
  writable = true;
  #unsent: Uint8Array[] = [];
  #flushing = false;

  constructor(readonly socket: Socket, readonly login: Login, readonly owner: StreamOwner) {
    super();
  }

  setNoDelay(): void {} // the socket has it

  /** Starts reading. `pg` adds its listeners after this call. */
  connect(): void {
    queueMicrotask(() => {
      this.emit("connect");
      this.#read().catch(this.owner.lost);
    });
  }

  /** The messages of one turn go out in one write. */
  write(bytes: Uint8Array): boolean {
    if (!this.writable) return false;
    this.#unsent.push(bytes);
    if (!this.#flushing) {
      this.#flushing = true;
      this.#flush().catch(this.owner.lost);
    }
    return true;
  }

  /** Closes the socket, after this turn's messages were handed to it. */
  end(): void {
    this.writable = false;
    queueMicrotask(() => closeQuietly(this.socket));
  }

  async #flush(): Promise<void> {
    await undefined; // the rest of this turn
    while (this.#unsent.length > 0) {
      const all = this.#unsent.length === 1 ? this.#unsent[0]! : Buffer.concat(this.#unsent);
      this.#unsent = [];
      for (let at = 0; at < all.length;) at += await this.socket.write(at === 0 ? all : all.subarray(at));
    }
    this.#flushing = false;
  }

  /** Sends the login's response as a PasswordMessage. */
  #authenticate(request: Buffer): void {
    const response = this.login.respond(request);
    if (response === null) return;
    Promise.resolve(response).then((body) => {
      const header = Buffer.from("p\0\0\0\0");
      header.writeInt32BE(4 + body.length, 1);
      this.write(Buffer.concat([header, body]));
    }, this.owner.violated);
  }

  async #read(): Promise<void> {
    const guard = new MessageGuard({
      authentication: (request) => this.#authenticate(request),
      readyForQuery: () => this.login.checkAccepted(),
    });
    while (this.writable) {
      const length = await this.socket.read(guard.freeSpace());
      if (length === null) throw closedByServer();
      try {
        const messages = guard.completeMessages(length);
        if (messages.length > 0 && this.writable) this.owner.received(messages);
      } catch (error) {
        return this.owner.violated(error as Error);
      }
    }
  }
}
