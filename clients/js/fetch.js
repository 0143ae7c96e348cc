// @ts-self-types="./fetch.d.ts"
/** Receives webhooks where a handler takes a `Request`: Next.js, Hono, Deno, Bun and workers. */
import { VerificationError, verify } from "./verify.js";

export const webhook = (secret, handle) => async (given) => {
  const request = given.req?.raw ?? given; // Hono wraps it
  let event;
  try {
    event = await verify(secret, request.headers, request.text());
  } catch (error) {
    if (!(error instanceof VerificationError)) throw error;
    return new Response(error.message, { status: 400 });
  }
  const id = request.headers.get("webhook-id"), type = request.headers.get("webhook-event-type");
  await (type ? handle(event, { id, type }) : handle(event));
  return new Response(null, { status: 204 });
};
