// Asks the service for events, again and again. An event is neither skipped nor doubled when the connection breaks.

/** The service holds a question for 25 s. */
const PATIENCE_MS = 60_000;
const FIRST_PAUSE_MS = 500;
const LONGEST_PAUSE_MS = 15_000;
/** Between two questions, so that a flood of events does not use up the limit of the key. */
const PACE_MS = 250;

/** The service said no, and will say it again. */
export class Refused extends Error {}

/**
 * Every response of the service has this header. A load balancer's default page does not.
 * @param {{ headers: Pick<Headers, "get"> }} response
 */
export const isFromService = ({ headers }) => /(^|, *)req_/.test(headers.get("request-id") ?? "");

export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * What comes, from now on: first `{ signing_secret, requests: [] }`, then answers with requests. `reread` asks for one again.
 * The events that `replay` names come first, and only when the service has found all of them.
 * @param said takes a sentence about the connection
 * @param format `source`, `body`, `svix_headers` and `payload_version`, where they were given
 */
export async function* answersOf(
  { url, credential, tenant },
  { events, channels, replay = [], target },
  said,
  format = {},
) {
  let after = null, broken = false, wait = FIRST_PAUSE_MS;
  const replayed = [];
  for (;;) {
    const past = replay[replayed.length];
    const query = new URLSearchParams({ events, ...format });
    if (channels !== undefined) query.set("channels", channels);
    if (tenant !== undefined) query.set("tenant_id", tenant);
    if (past !== undefined) query.set("replay", past);
    else if (after !== null) query.set("after", after);
    const read = () => ask(`${url}/v1/listen?${query}`, credential),
      began = Date.now(),
      answer = await read();
    if (answer.body !== undefined) {
      // The service is told the local URL only if a provider's signature covers it.
      if (answer.body.needs_target && target !== undefined && format.target === undefined) {
        format = { ...format, target: String(target) };
        continue;
      }
      if (broken) said("Reconnected to the service. Nothing was missed.");
      broken = false;
      wait = FIRST_PAUSE_MS;
      const isFirst = after === null;
      const heard = { ...answer.body, reread: read };
      if (isFirst || past === undefined) after = heard.after;
      if (past !== undefined) {
        if (replayed.push(heard) === replay.length) yield* replayed;
      } else if (isFirst || heard.requests.length > 0 || heard.duplicates) yield heard;
      await pause(Math.max(0, began + PACE_MS - Date.now()));
      continue;
    }
    if (answer.expired) {
      said("The connection was lost for over a day. Listening resumes from now.");
      after = null;
      continue;
    }
    if (!broken) said(`${answer.fault} Retrying until it succeeds.`);
    broken = true;
    await pause(answer.retryMs ?? wait);
    wait = Math.min(2 * wait, LONGEST_PAUSE_MS);
  }
}

/** `body`, or what was in the way and is worth another try. @throws Refused when it is not */
async function ask(url, credential) {
  let response, text;
  try {
    const headers = { authorization: `Bearer ${credential}`, accept: "application/json" };
    // Not followed: a key is for this address alone.
    response = await fetch(url, { headers, redirect: "manual", signal: AbortSignal.timeout(PATIENCE_MS) });
    text = await response.text();
  } catch (error) {
    return { fault: `Cannot reach ${new URL(url).origin} (${error.cause?.code ?? error.name}).` };
  }
  const body = isFromService(response) ? parse(text) : undefined;
  if (response.ok && Array.isArray(body?.requests)) return { body };
  const error = body?.error;
  if (error?.code === "cursor_expired") return { expired: true };
  if (response.status === 429 || response.status >= 500) {
    const retryS = Number(response.headers.get("retry-after"));
    return {
      fault: error?.message ?? `The service responds with ${response.status}.`,
      ...retryS > 0 && { retryMs: retryS * 1_000 },
    };
  }
  if (response.status === 401 && credential.startsWith("pml_")) {
    throw new Refused("The token has expired. Copy the command from the portal again.");
  }
  throw new Refused(
    error === undefined
      ? `${
        new URL(url).origin
      } responds with ${response.status}, not as a Pylota service does. Check the URL in --url or PYLOTA_URL.`
      : `${error.message} ${error.fix}`,
  );
}

function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
