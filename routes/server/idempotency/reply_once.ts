/** Runs a dialect's row under an idempotency key: which way the key is kept, and what a repeat gets. */
import { ApiError, type ApiErrorCode } from "../../../lib/errors.ts";
import { JsonText, stringify } from "../../../lib/json.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { Services } from "../services.ts";
import type { Reply, Route } from "../table.ts";
import { FirstResponse, type Outcome } from "./first_response.ts";
import type { SecretRequestKey } from "./request_key.ts";
import type { PlainRequest } from "../../../lib/listen/plain_messages.ts";

export const REPLAYED = { "idempotent-replayed": "true" } as const;

/** Bodies are not compared, so a repeat gets the first response also when its own body is refused. */
const BODY_REFUSALS = new Set<ApiErrorCode>([
  "invalid_request",
  "payload_too_large",
  "unsupported_media_type",
]);

interface KeyedCall {
  row: Route;
  request: PlainRequest;
  key: KeyRow;
  requestKey: SecretRequestKey;
}

type Handler = () => Promise<Reply<number>> | Reply<number>;

/** @param receiving resolves to the row's handler once the request is read and checked */
export async function replyOnce(
  { row, request, key, requestKey }: KeyedCall,
  receiving: Promise<Handler>,
  services: Services,
): Promise<Reply<number>> {
  const first = (): FirstResponse => new FirstResponse(services, key, requestKey, row.isUsable);
  let handler: Handler;
  try {
    handler = await receiving;
  } catch (thrown) {
    if (!(thrown instanceof ApiError && BODY_REFUSALS.has(thrown.code))) throw thrown;
    const earlier = row.replay
      ? await row.replay(requestKey, new URL(request.url), services)
      : await first().kept().then((outcome) => outcome && replyOf(outcome));
    if (earlier === null) throw thrown;
    return earlier;
  }
  if (row.replay) return await handler();

  const run = async (): Promise<Outcome> => {
    const { status = row.status, body } = await handler();
    return { status, body: body === undefined ? "" : stringify(body) };
  };
  // A generated key comes again only with the same body, which gets the same thing again.
  const isSafe = requestKey.isGenerated && row.getsOrCreates?.(request);
  return replyOf(await (isSafe ? first().onceIfCreated(run) : first().once(run)));
}

const replyOf = ({ status, body, replayed }: Outcome): Reply<number> => ({
  status,
  body: body === "" ? undefined : new JsonText(body, undefined),
  headers: replayed ? REPLAYED : {},
});
