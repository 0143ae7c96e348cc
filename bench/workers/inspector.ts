/** V8's inspector in another process, for what only the isolate knows. */
import { within } from "../../tests/support/within.ts";

export interface Inspector extends Disposable {
  /** A method of the DevTools protocol. */
  ask<T>(method: string, params?: object): Promise<T>;
}

export async function inspect(port: number, path: string = "/main"): Promise<Inspector> {
  const socket = new WebSocket(`ws://127.0.0.1:${port}${path}`);
  const waiting = new Map<number, (result: never) => void>();
  let lastId = 0;
  socket.onmessage = ({ data }) => {
    const { id, result } = JSON.parse(data);
    waiting.get(id)?.(result as never);
    waiting.delete(id);
  };
  await within("the inspector connects", new Promise((resolve) => socket.onopen = resolve));
  return {
    ask<T>(method: string, params: object = {}): Promise<T> {
      socket.send(JSON.stringify({ id: ++lastId, method, params }));
      return within(method, new Promise<T>((resolve) => waiting.set(lastId, resolve)));
    },
    [Symbol.dispose]: () => socket.close(),
  };
}
