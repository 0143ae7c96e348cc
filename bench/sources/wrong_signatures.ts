/** A second client of the benchmark's own service, which repeats a wrongly signed request on each of its connections. */
import { Buffer } from "node:buffer";
import { connect } from "node:net";
import { stripeSignature } from "../../tests/e2e/sources/support.ts";
import { eventually } from "../../tests/support/within.ts";
import { isComplete } from "../http/producer.ts";
import type { Found } from "../roles/role.ts";

const ADDRESS = "127.0.0.2", CONNECTIONS = 128;

/** @returns what `measure` found meanwhile, and the rate of refusals. @throws if a response is not 401 */
export async function besideWrongSignatures(
  { port, path, body }: { port: number; path: string; body: string },
  measure: () => Promise<Found>,
): Promise<Found> {
  const request = `POST ${path} HTTP/1.1\r\nhost: 127.0.0.1:${port}\r\ncontent-type: application/json\r\n` +
    `stripe-signature: ${stripeSignature(body, "whsec_wrong")}\r\n` +
    `content-length: ${Buffer.byteLength(body)}\r\n\r\n${body}`;
  let refused = 0, open = CONNECTIONS, isOver = false, fault: string | undefined;
  for (let i = 0; i < CONNECTIONS; i++) {
    let response = "";
    const socket = connect({ host: "127.0.0.1", port, localAddress: ADDRESS }, () => {
      if (socket.localAddress !== ADDRESS) fault ??= `it comes from ${socket.localAddress}`;
      socket.write(request);
    });
    socket.on("error", ({ message }) => fault ??= message).on("close", () => {
      open--;
      if (!isOver) fault ??= "a connection was closed";
    }).on("data", (chunk) => {
      if (!isComplete(response += chunk.toString("latin1"))) return;
      if (!response.startsWith("HTTP/1.1 401 ")) fault ??= response;
      response = "";
      refused++;
      if (isOver) socket.destroy();
      else socket.write(request);
    });
  }
  try {
    await eventually("the flood has begun", () => fault ?? refused >= CONNECTIONS);
    const before = refused, began = performance.now(), found = await measure();
    if (fault !== undefined) throw new Error(`Cannot trust this run's flood: ${fault}`);
    return { ...found, refusedPerSecond: 1_000 * (refused - before) / (performance.now() - began) };
  } finally {
    isOver = true;
    await eventually("the flood has ended", () => open === 0);
  }
}
