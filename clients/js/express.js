// @ts-self-types="./express.d.ts"
/** Receives webhooks in Express, and wherever a handler takes Node's request and response. */
import { challengeResponse, VerificationError, verify } from "./verify.js";

/** More than any webhook has. */
const MAX_BODY_BYTES = 2_000_000;

export const webhook = (secret, handle, options) => async (request, response, next) => {
  try {
    const { "webhook-id": id, "webhook-event-type": type, "webhook-challenge": challenge } = request.headers;
    if (challenge) {
      response.setHeader("webhook-challenge-response", await challengeResponse(secret, challenge, options));
    } else {
      const event = await verify(secret, request.headers, await rawBody(request), options);
      await (type ? handle(event, { id, type }) : handle(event));
    }
    response.statusCode = 204;
    response.end();
  } catch (error) {
    if (!(error instanceof VerificationError)) {
      if (next === undefined) throw error; // there is no framework to take it
      return next(error);
    }
    response.statusCode = 400;
    response.setHeader("content-type", "text/plain; charset=utf-8");
    response.end(error.message);
  }
};

async function rawBody(request) {
  const { body, rawBody } = request;
  if (rawBody !== undefined) return rawBody; // cloud functions keep it there
  if (typeof body === "string" || ArrayBuffer.isView(body)) return body;
  if (request.readableDidRead) {
    throw new VerificationError(
      "parsed_body",
      "express.json() has parsed the body, and the signature is over its text. Put this route above " +
        "app.use(express.json()).",
    );
  }
  const chunks = [];
  let size = 0;
  for await (const chunk of request) {
    size += chunk.length;
    if (size > MAX_BODY_BYTES) throw new VerificationError("too_large", "its body is too large for one.");
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
