/** The port to a host's threads. Messages are what a structured clone can carry. */

export interface Thread<Order> {
  post(order: Order): void;
  /** It need not end a running loop: the host keeps the deadline of each order. */
  terminate(): void;
}

export interface ThreadListener<Answer> {
  message(answer: Answer): void;
  /** The thread threw, or could not be loaded. The process goes on. */
  failed(): void;
}

/** Starts a new thread of one kind, with as few rights as the runtime allows. */
export type StartThread<Order, Answer> = (listener: ThreadListener<Answer>) => Thread<Order>;
