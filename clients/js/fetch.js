// @ts-self-types="./fetch.d.ts"
/** Receives webhooks where a handler takes a `Request`: Next.js, Hono, Deno, Bun and workers. */
import { refuseSurplusArguments } from "./internal/call_checks.js";
import { exceptionResponse, failureResponse, readAdapterOptions, runHandler } from "./internal/handler.js";
import { challengeResponse, VerificationError, verify } from "./verify.js";

export function webhook(secret, handle, options) {
  refuseSurplusArguments("webhook()", arguments, 3);
  const { handleTests, verifyOptions } = readAdapterOptions(options);
  return async (given) => {
    const request = given.req?.raw ?? given; // Hono wraps it
    if (typeof request.headers?.get !== "function") {
      throw new TypeError(
        "Cannot receive the webhook: pylota/fetch takes a Request or Hono's context. " +
          "In Express and the Pages Router of Next.js, use pylota/express.",
      );
    }
    let event;
    try {
      const challenge = request.headers.get("webhook-challenge");
      if (challenge) {
        const headers = {
          "webhook-challenge-response": await challengeResponse(secret, challenge, verifyOptions),
        };
        return new Response(null, { status: 204, headers });
      }
      event = await verify(secret, request.headers, await rawBody(request), verifyOptions);
    } catch (error) {
      if (!(error instanceof VerificationError)) throw error;
      return new Response(error.message, { status: 400 });
    }
    try {
      const result = await runHandler(handle, event, (name) => request.headers.get(name), handleTests);
      const { response = responseOnContext(given), failure } = result;
      if (failure && (response?.ok ?? true)) return replaceResponse(given, failureResponse(failure));
      return replaceResponse(given, response ?? new Response(null, { status: 204 }));
    } catch (error) {
      if (given !== request) given.error = error; // Hono's middleware reports errors from there
      return replaceResponse(given, exceptionResponse(error));
    }
  };
}

/** @param {Request} request */
function rawBody(request) {
  if (!request.bodyUsed) return request.text();
  throw new VerificationError(
    "parsed_body",
    "other code has read the body, and the signature is over its text. Put this route above the middleware that " +
      "reads the body, or let that code read request.clone().",
  );
}

/**
 * @param {any} context
 * @returns {Response | undefined} what the handler has set with Hono's `c.res = …` or `c.status(500)`
 */
function responseOnContext(context) {
  if (context.finalized) return context.res;
  const response = context.newResponse?.(null);
  return response?.status >= 300 ? response : undefined;
}

/**
 * Hono ignores what a route returns once the handler has set `c.res`.
 * @param {any} context
 * @param {Response} response
 */
function replaceResponse(context, response) {
  if (context.finalized && context.res !== response) context.res = response;
  return response;
}
