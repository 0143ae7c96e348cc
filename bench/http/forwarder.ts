/**
 * The yardstick of the HTTP path: an ordinary Node service that parses an event, puts it in an envelope, signs it and
 * sends it. It checks no key and no schema, stores nothing and logs nothing. `node forwarder.js <receiver's origin>`
 * prints its port.
 */
import { Buffer } from "node:buffer";
import { createHmac, randomUUID } from "node:crypto";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import process from "node:process";
import { Pool } from "undici";
import { SECRET } from "../payload.ts";

const pool = new Pool(process.argv[2]!, { connections: 64 });
let sequence = 0;

async function send(id: string, body: string): Promise<void> {
  const timestamp = String(Math.floor(Date.now() / 1_000));
  const signature = createHmac("sha256", SECRET).update(`${id}.${timestamp}.${body}`).digest("base64");
  const response = await pool.request({
    method: "POST",
    path: "/hook/forwarder",
    headers: {
      "content-type": "application/json",
      "user-agent": "bench/1",
      "webhook-id": id,
      "webhook-timestamp": timestamp,
      "webhook-signature": `v1,${signature}`,
    },
    body,
  });
  await response.body.dump();
  if (response.statusCode !== 204) throw new Error(`The receiver responded with ${response.statusCode}.`);
}

const server = createServer((request, response) => {
  const chunks: Buffer[] = [];
  request.on("data", (chunk) => chunks.push(chunk)).on("end", () => {
    const { type, data } = JSON.parse(Buffer.concat(chunks).toString());
    const id = `evt_${randomUUID()}`;
    const envelope = {
      id,
      type,
      api_version: "2026-10-01",
      occurred_at: new Date().toISOString(),
      tenant_id: "ten_01BENCH0000000000000000000",
      identity_id: null,
      sequence: ++sequence,
      data,
    };
    void send(id, JSON.stringify(envelope)); // a failure ends the process, and so the run
    response.statusCode = 201;
    response.setHeader("content-type", "application/json").end(JSON.stringify({ id }));
  });
});
server.listen(0, "127.0.0.1", () => console.log(`READY ${(server.address() as AddressInfo).port}`));
