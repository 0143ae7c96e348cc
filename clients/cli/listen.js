// `pylota listen`: hands events to a receiver on this machine, one after the other, and shows what went there and back.
import process from "node:process";
import { handOn, signedNow } from "./receiver.js";
import { answersOf } from "./service.js";
import { block, onOneLine, visible } from "./text.js";

/** Events that a key sends again: the last nine, by their digits. */
const KEPT = 9;
const KEPT_SIGNATURE =
  "That holds only for webhook-signature, and for Adyen's platform events. This provider's other\n" +
  "  signatures arrive as they came, so your handler needs the provider's own secret or key for those.";

const withQuery = (target, query) =>
  query ? new URL(`${target}${target.search ? "&" : "?"}${query}`) : target;

export async function listen(
  { target, service, events, channels, replay, format, count = Infinity, json = false },
) {
  const screen = json ? JSON_LINES : new Screen(process.stdout);
  const shown = new Map();
  let number = 0, last = null, secret = null, isDown = false;
  /** Deliveries take turns, also those that a key asks for. */
  let turn = Promise.resolve();

  async function send({ digit, type, request }) {
    const result = await handOn(withQuery(target, request.query), request);
    screen.event(digit, type, request, result);
    if (result.down && !isDown) {
      screen.say(
        `Nobody listens at ${target.host}. Start your receiver, then press r to resend.`,
      );
    }
    isDown = result.down === true;
  }
  const next = (event) => turn = turn.then(() => send(event));
  const again = (digit) => {
    const event = shown.get(digit);
    if (event === undefined) return;
    if (format?.source) turn = turn.then(() => resendFromSource(event));
    else next({ ...event, request: signedNow(event.request, secret) });
  };
  /** Only the service can sign in the provider's format, so the event is fetched again. */
  async function resendFromSource(event) {
    const { body, fault } = await event.reread().catch(({ message }) => ({ fault: message }));
    const id = event.request.headers["webhook-id"];
    const request = body?.requests.find(({ headers }) => headers["webhook-id"] === id);
    if (request) await send({ ...event, request });
    else screen.say(`The event was not resent. ${fault ?? "It was erased, or is over a day old."}`);
  }

  const quit = new Promise((resolve) =>
    onKeys({
      last: () => again(last),
      one: again,
      quit: resolve,
    })
  );
  const hear = async () => {
    for await (
      const answer of answersOf(
        service,
        { events, channels, replay, target },
        (text) => screen.say(text),
        format,
      )
    ) {
      if (answer.signing_secret !== secret) {
        secret = answer.signing_secret;
        screen.hello({
          target,
          service,
          events,
          channels,
          secret,
          source: format?.source,
          isKept: answer.keeps_signature,
        });
      }
      for (const request of answer.requests) {
        last = number++ % KEPT + 1;
        shown.set(last, {
          digit: last,
          type: request.type,
          request,
          reread: answer.reread,
        });
        await next(shown.get(last));
        if (number === count) return;
      }
      for (const duplicate of answer.duplicates ?? []) screen.say(duplicateNotice(duplicate));
    }
  };
  await Promise.race([hear(), quit]);
}

function duplicateNotice({ id, event_id, type }) {
  const advice = id === null
    ? "The first event is erased or was not found."
    : `To replay it, run this command again with --replay ${id}`;
  return `The source dropped a repeat of ${event_id} (${type}) as a duplicate. ${advice}`;
}

/** Reads single keys from a terminal. Elsewhere only signals end the command. */
function onKeys({ last, one, quit }) {
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, quit);
  process.stdout.on("error", quit); // whoever read it is gone
  const { stdin } = process;
  if (!stdin.isTTY || !process.stdout.isTTY) return;
  stdin.setRawMode(true);
  process.on("exit", () => stdin.setRawMode(false));
  stdin.setEncoding("utf8");
  stdin.on("data", (typed) => {
    for (const key of typed) {
      if (key === "r") last();
      else if (key >= "1" && key <= "9") one(Number(key));
      else if (key === "q" || key === "\u0003" || key === "\u0004") quit();
    }
  });
}

const jsonLine = (value) => `${visible(JSON.stringify(value))}\n`;

/** A `Screen` for programs. The first line has the secret, and each further line a webhook. */
const JSON_LINES = {
  hello: ({ target, service, secret }) =>
    process.stdout.write(jsonLine({ url: service.url, target, secret })),
  event(_digit, type, { headers, body, body_base64 }, { status = null, fault = null }) {
    const id = headers["webhook-id"];
    process.stdout.write(
      jsonLine({ at: new Date(), id, type, answered: status, error: fault, body, body_base64 }),
    );
  },
  say: (notice) => process.stderr.write(jsonLine({ notice })),
};

class Screen {
  #out;
  #coloured;

  constructor(out) {
    this.#out = out;
    this.#coloured = out.isTTY === true && !process.env.NO_COLOR;
  }

  hello({ target, service, events, channels, secret, source, isKept }) {
    const keys = this.#out.isTTY
      ? "\nKeys: r sends the last event again, 1 to 9 the one with that number, q quits.\n"
      : "";
    const within = channels === undefined ? "" : ` in the channels ${onOneLine(channels)}`;
    const use = isKept
      ? KEPT_SIGNATURE
      : source
      ? `Give it to your handler as the provider's secret. Only events of the source ${
        onOneLine(source)
      } come.`
      : "Use it in place of an endpoint's own secret or public key.";
    this.#write(`
Listening at ${service.url} for ${
      events === "*" ? "all events" : onOneLine(events)
    }${within}, to ${target.href}

  Your receiver verifies them with this secret. It stays the same here.
  ${use}
  ${this.#in("bold", secret)}
${keys}`);
  }

  event(digit, type, { headers, body, body_base64 }, { status, fault, text = "", ms }) {
    if (body_base64) body = `base64: ${body_base64}`;
    const ok = status >= 200 && status < 300;
    const answer = status === undefined ? `no response: ${onOneLine(fault)}` : `${status}`;
    const head = `[${digit}] ${time()}  ${this.#in("bold", onOneLine(type))}  ${
      onOneLine(headers["webhook-id"])
    }`;
    const answered = this.#in(ok ? "green" : "red", `${ok ? "✓" : "✗"} ${answer}`);
    this.#write(
      `${head}\n${block(body)}\n  ${answered} in ${ms} ms${text.trim() === "" ? "" : `\n${block(text)}`}\n`,
    );
  }

  say(text) {
    this.#write(`${time()}  ${onOneLine(text)}`);
  }

  #in(style, text) {
    const codes = { bold: [1, 22], green: [32, 39], red: [31, 39] }[style];
    return this.#coloured ? `\u001b[${codes[0]}m${text}\u001b[${codes[1]}m` : text;
  }

  #write(text) {
    this.#out.write(`${text}\n`);
  }
}

const time = () => new Date().toTimeString().slice(0, 8);
