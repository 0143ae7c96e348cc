/** How the benchmarks' receivers read requests: HTTP/1.1 framing by hand, which takes little CPU time. */
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import type { Socket } from "node:net";
import { SECRET } from "../payload.ts";

/** A header of a request head; names are matched as they come from our clients, or in lower case. */
export function header(head: string, name: string): string {
  let at = head.indexOf(`\r\n${name}: `);
  if (at < 0) at = head.toLowerCase().indexOf(`\r\n${name}: `);
  if (at < 0) return "";
  const from = at + name.length + 4;
  return head.slice(from, head.indexOf("\r\n", from));
}

/** Calls `handle` for each complete request on the socket. */
export function readRequests(
  socket: Socket,
  handle: (path: string, head: string, body: Buffer) => void,
): void {
  let rest: Buffer | null = null;
  socket.on("error", () => socket.destroy());
  socket.on("data", (chunk) => {
    let input: Buffer = rest === null ? chunk as Buffer : Buffer.concat([rest, chunk as Buffer]);
    rest = null;
    while (input.length > 0) {
      const end = input.indexOf("\r\n\r\n");
      const head = end < 0 ? "" : input.toString("latin1", 0, end + 2);
      const need = end < 0 ? Infinity : end + 4 + (Number(header(head, "content-length")) || 0);
      if (input.length < need) {
        rest = input;
        return;
      }
      const from = head.indexOf(" ") + 1;
      handle(head.slice(from, head.indexOf(" ", from)), head, input.subarray(end + 4, need));
      input = input.subarray(need);
    }
  });
}

/** Whether the request carries a valid signature by the benchmarks' secret. */
export function isSigned(head: string, body: Buffer): boolean {
  const signed = `${header(head, "webhook-id")}.${header(head, "webhook-timestamp")}.`;
  const right = "v1," + createHmac("sha256", SECRET).update(signed).update(body).digest("base64");
  return header(head, "webhook-signature").split(" ").includes(right);
}
