// @ts-self-types="./express.d.ts"
/** Receives webhooks in Express, and wherever a handler takes Node's request and response. */
import { refuseSurplusArguments } from "./internal/call_checks.js";
import { exceptionResponse, failureResponse, readAdapterOptions, runHandler } from "./internal/handler.js";
import { challengeResponse, VerificationError, verify } from "./verify.js";

/** More than any webhook has, also one with the 5 MiB that a source takes. */
const MAX_BODY_BYTES = 32 * 1024 * 1024;
/** How long later middleware may take to respond after the handler has called `next`. A delivery waits for 15 s. */
const NEXT_TIMEOUT_MS = 10_000;
/** Taken now, because an application's tests may replace or remove the timers. */
const { setImmediate = setTimeout } = globalThis;

export function webhook(secret, handle, options) {
  refuseSurplusArguments("webhook()", arguments, 3);
  const { handleTests, verifyOptions } = readAdapterOptions(options);
  return async function receive(request, response, next) {
    if (typeof response?.end !== "function") {
      throw new TypeError(
        "Cannot receive the webhook: pylota/express takes Node's request and response. " +
          "In Hono and the App Router of Next.js, use pylota/fetch.",
      );
    }
    let event;
    try {
      const challenge = request.headers["webhook-challenge"];
      if (challenge) {
        const proof = await challengeResponse(secret, challenge, verifyOptions);
        response.setHeader("webhook-challenge-response", proof);
        response.statusCode = 204;
        response.end();
        return;
      }
      event = await verify(secret, request.headers, await rawBody(request), verifyOptions);
    } catch (error) {
      if (!(error instanceof VerificationError)) return await fail(error, response, next);
      response.statusCode = 400;
      response.setHeader("content-type", "text/plain; charset=utf-8");
      response.end(error.message);
      return;
    }
    try {
      const { statusCode } = response, { params } = request;
      const result = await runHandler(handle, event, (name) => request.headers[name], handleTests);
      // The handler can call Express's `next` only if the application has wrapped this function.
      const isWrapped = request.next &&
        !request.route?.stack?.some((layer) => layer.handle === receive);
      if (isWrapped && !result.response && !await waitForLaterMiddleware(request, response, params)) {
        result.failure = "The webhook handler called next(), and nothing responded.";
      }
      await respond(response, result, statusCode);
    } catch (error) {
      await fail(error, response, next);
    }
  };
}

/**
 * Responds with 500 to an exception. Express's error handlers still get it, but cannot choose the status: they would
 * take an HTTP client's 410 from the error, which disables the endpoint, or leave the status at 200.
 * @param {unknown} error
 * @param {any} response
 * @param {((error: unknown) => void) | undefined} next
 */
async function fail(error, response, next) {
  if (typeof next !== "function") return await respond(response, { response: exceptionResponse(error) });
  const { writeHead } = response;
  response.writeHead = (_status, ...rest) => {
    response.statusMessage = "Internal Server Error";
    return writeHead.call(response, 500, ...rest.filter((part) => typeof part !== "string"));
  };
  // Express takes these values as an order to try the next route.
  const skipsRoute = !error || error === "route" || error === "router";
  next(skipsRoute ? new Error(`The webhook handler threw "${error}".`) : error);
}

/**
 * After `next(error)` a 204 must not overtake the error handler. Express shows that a request has left its route by
 * replacing `request.params`, at the latest in a `setImmediate`.
 * @param {{ params: unknown }} request
 * @param {any} response
 * @param {unknown} params the value before the handler ran
 * @returns {Promise<boolean>} false if the request has left its route, and nothing has responded in time
 */
async function waitForLaterMiddleware(request, response, params) {
  await new Promise((resolve) => setImmediate(resolve));
  if (request.params === params || response.writableEnded || response.destroyed) return true;
  let timer;
  const hasResponded = await new Promise((resolve) => {
    response.once("close", () => resolve(true));
    timer = setTimeout(resolve, NEXT_TIMEOUT_MS, false);
  });
  clearTimeout(timer);
  return hasResponded;
}

/**
 * @param {any} response Node's response, which the handler may have used
 * @param {{ response?: Response, failure?: string }} result
 * @param {number} [statusBefore] the status before the handler ran
 */
async function respond(response, { response: returned, failure }, statusBefore) {
  const isSuccess = response.statusCode < 300;
  let body;
  if (response.headersSent) {
    if (isSuccess && (failure || returned?.ok === false)) {
      console.error(
        "pylota: The webhook handler failed after it had sent a success, so the event will not be retried. " +
          "Respond only once, when the work is done.",
      );
    }
  } else if (returned) {
    body = Buffer.from(await returned.arrayBuffer());
    response.statusCode = returned.status;
    for (const [name, value] of returned.headers) {
      response.setHeader(
        name,
        name === "set-cookie" ? [response.getHeader(name) ?? [], value].flat() : value,
      );
    }
  } else if (failure && isSuccess) {
    response.statusCode = failureResponse(failure).status;
  } else if (response.statusCode === statusBefore) {
    response.statusCode = 204;
  }
  if (!response.writableEnded) response.end(body);
}

async function rawBody(request) {
  const { body, rawBody } = request;
  if (rawBody !== undefined) return rawBody; // cloud functions keep it there
  if (typeof body === "string" || ArrayBuffer.isView(body)) return body;
  if (request.readableDidRead) {
    throw new VerificationError(
      "parsed_body",
      "the framework has parsed the body, and the signature is over its text. Put this route above " +
        "app.use(express.json()). In the Pages Router of Next.js, add " +
        "`export const config = { api: { bodyParser: false } }` to the route.",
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
