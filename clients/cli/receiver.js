// Hands a request to the receiver, as a delivery would: one POST with the very bytes, and no redirect is followed.
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import http from "node:http";
import https from "node:https";

/** A delivery has so long, too. */
const DEADLINE_MS = 15_000;
const MAX_ANSWER_BYTES = 65_536;

/** The same event, signed for this moment. Receivers take no signature of long ago. */
export function signedNow({ headers, body }, secret) {
  const time = String(Math.floor(Date.now() / 1_000)),
    key = Buffer.from(secret.replace("whsec_", ""), "base64");
  const content = `${headers["webhook-id"]}.${time}.${body}`;
  const signature = `v1,${createHmac("sha256", key).update(content).digest("base64")}`;
  const svix = "svix-id" in headers && { "svix-timestamp": time, "svix-signature": signature };
  return {
    headers: { ...headers, "webhook-timestamp": time, "webhook-signature": signature, ...svix },
    body,
  };
}

/** `{ status, text, ms }`, or `{ fault, ms }` when there was no answer. `down`: nobody listens there. */
export function handOn(target, { headers, body, body_base64 }) {
  const bytes = body_base64 ? Buffer.from(body_base64, "base64") : Buffer.from(body),
    began = performance.now();
  const took = () => Math.round(performance.now() - began);
  return new Promise((resolve) => {
    const { request } = target.protocol === "https:" ? https : http;
    const options = { method: "POST", headers: { ...headers, "content-length": bytes.length }, agent: false };
    const sent = request(target, options, (response) => {
      const parts = [];
      let size = 0;
      const done = () => {
        clearTimeout(timer);
        const text = Buffer.concat(parts).toString();
        resolve({
          status: response.statusCode,
          text: size > MAX_ANSWER_BYTES ? `${text} …` : text,
          ms: took(),
        });
      };
      response.on("data", (part) => {
        if (size <= MAX_ANSWER_BYTES) parts.push(part);
        size += part.length;
        if (size > MAX_ANSWER_BYTES) response.destroy();
      });
      response.on("end", done).on("close", done).on("error", () => {});
    });
    const timer = setTimeout(
      () => sent.destroy(new Error(`no response in ${DEADLINE_MS / 1_000} s`)),
      DEADLINE_MS,
    );
    sent.on("error", (error) => {
      clearTimeout(timer);
      const code = error.code ?? error.errors?.[0]?.code;
      resolve({ fault: error.message || code, down: code === "ECONNREFUSED", ms: took() });
    });
    sent.end(bytes);
  });
}
