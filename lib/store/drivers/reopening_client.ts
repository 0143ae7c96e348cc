/** A KV Connect client that is replaced when its token is rotated. A client keeps the token that it was opened with. */
import type { Credential } from "../../runtime/credential.ts";
import type { Kv } from "../kv.ts";

export interface ReopeningClient {
  client: Kv;
  /** The store has refused a call. Later calls use the new token, if there is one. */
  refused(): void;
}

/** @throws what `open` throws for the first client */
export async function openReopening(
  open: (token: string) => Promise<Kv>,
  token: Credential<string>,
): Promise<ReopeningClient> {
  let used = token.current, isOpening = false, isClosed = false;
  let current = await open(used).catch((error: unknown) =>
    token.reload(used) ? open(used = token.current) : Promise.reject(error)
  );
  /** These stay open until the store closes, because an operation that was begun on one may still be committed. */
  const replaced: Kv[] = [];

  async function reopen(next: string): Promise<void> {
    isOpening = true;
    const opened = await open(next).catch(() => null); // the next refused call tries again
    isOpening = false;
    if (opened === null || isClosed) return opened?.close();
    replaced.push(current);
    current = opened;
    used = next;
  }

  return {
    client: {
      get: (key) => current.get(key),
      getMany: (keys) => current.getMany(keys),
      list: (selector, options) => current.list(selector, options),
      atomic: () => current.atomic(),
      listenQueue: (handler) => current.listenQueue(handler),
      close() {
        isClosed = true;
        for (const client of [current, ...replaced]) client.close();
      },
    },
    refused() {
      if (isOpening || isClosed) return;
      token.reload(token.current);
      if (token.current !== used) void reopen(token.current);
    },
  };
}
