// @ts-self-types="./fetch.d.ts"
/** Receives webhooks where a handler takes a `Request`: Next.js, Hono, Deno, Bun and workers. */
import { challengeResponse, VerificationError, verify } from "./verify.js";

export const webhook = (secret, handle, options) => async (given) => {
  const request = given.req?.raw ?? given; // Hono wraps it
  let event;
  try {
    const challenge = request.headers.get("webhook-challenge");
    if (challenge) {
      const headers = { "webhook-challenge-response": await challengeResponse(secret, challenge, options) };
      return new Response(null, { status: 204, headers });
    }
    event = await verify(secret, request.headers, request.text(), options);
  } catch (error) {
    if (!(error instanceof VerificationError)) throw error;
    return new Response(error.message, { status: 400 });
  }
  const id = request.headers.get("webhook-id"), type = request.headers.get("webhook-event-type");
  await (type ? handle(event, { id, type }) : handle(event));
  return new Response(null, { status: 204 });
};
