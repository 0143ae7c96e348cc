// Runs inside the sandbox, last. Calls the code and turns its result into one text, which the host does not trust:
// `!` and an error, or three lines of JSON: the headers, the other fields, and the body.
export default function install(shared, { maxErrorChars }) {
  const { define, binaryOf, parse, stringify } = shared;
  const text = String, cut = Function.prototype.call.bind("".slice);
  let answer;

  /** `throw { code: 1 }` would read "[object Object]". */
  function textOfThrown(error) {
    const isPlain = typeof error === "object" && error !== null &&
      (Array.isArray(error) || error.toString === undefined || error.toString === Object.prototype.toString);
    return isPlain ? `The code threw ${JSON.stringify(error)}` : text(error);
  }

  function thrown(error) {
    try {
      answer = `!${cut(textOfThrown(error), 0, maxErrorChars)}\n${cut(text(error?.stack), 0, 999)}`;
    } catch {
      answer = "!The code threw something that is no error.";
    }
  }

  /** Goes on at once with a plain value, so that synchronous code needs no job. */
  function when(value, next) {
    if (typeof value?.then !== "function") return next(value);
    Promise.resolve(value).then(next).catch(thrown);
  }

  /** JSON would silently write these as `{}`. */
  function defineMissingJson() {
    const supply = ({ prototype }, toJSON) => define(prototype, { toJSON: prototype.toJSON ?? toJSON });
    const refuse = (message) => {
      throw new TypeError(`The result holds ${message}.`);
    };
    supply(Promise, () => refuse("a promise. Await it"));
    supply(
      shared.URLSearchParams,
      () => refuse("a URLSearchParams that is not the body. Use its toString()"),
    );
    supply(Set, function () {
      return [...this];
    });
    supply(Map, function () {
      const object = Object.fromEntries(this);
      return Object.keys(object).length === this.size ? object : refuse("a Map whose keys are equal as text");
    });
  }

  /** The type of each field, and its value if that is a string or a boolean. `cancel` comes first. */
  function fieldsOf(made) {
    const names = new Set(["cancel", "contentType", "method", "url", ...Object.keys(made).slice(0, 20)]);
    return [...names].filter((name) => name !== "body" && name !== "headers").flatMap((name) => {
      // An extra field's getter may throw, and its value is not needed.
      if (!isInstruction(name) && Object.getOwnPropertyDescriptor(made, name)?.get) return [];
      const value = made[name] instanceof shared.URL ? made[name].href : made[name];
      const type = value === null ? "null" : typeof value;
      return value === undefined
        ? []
        : [[cut(name, 0, 64), type, type === "string" ? cut(value, 0, 2100) : Boolean(value)]];
    });
  }

  const isInstruction = (name, value) =>
    name === "cancel" || name === "contentType" || name === "method" && /^POST$/i.test(value);

  /** Whether `json` is the data of the event's text. Compact data needs no second parse. */
  const isDataOf = (event, json) =>
    event.endsWith(`,"data":${json}}`) || json === stringify(parse(event).data);

  /** @param given what the code got: `event`, parsed */
  function describe(made, { maxBytes, bare }, event, given) {
    if (typeof made !== "object" || made === null) {
      return "!The function must return { body } or { cancel: true }.";
    }
    const fields = fieldsOf(made);
    // In `{ ...event.data, body }` a `cancel` or `skip` is one of the payload's fields, and no instruction.
    if (fields.some(([name, , value]) => !isInstruction(name, value))) {
      const written = shared.host("writtenNames");
      for (const field of fields) {
        if (!written.includes(field[0]) && event.includes(stringify(field[0]))) {
          field.splice(1, 2, "copied", true);
        }
      }
    }
    if (made.cancel === true && fields[0][1] !== "copied") return `{}\n${stringify({ fields })}\n`;
    defineMissingJson();
    let { body } = made, encoding;
    if (bare && body === given) body = given.data;
    if (body instanceof shared.URLSearchParams) [body, encoding] = [body.toString(), "form"];
    else if (body instanceof ArrayBuffer || body instanceof Uint8Array) {
      [body, encoding] = [binaryOf(body), "bytes"];
    }
    const json = stringify(body) ?? "", headers = stringify(made.headers ?? { __proto__: null }) ?? "null";
    if (headers.length > 10000) return "!The headers are too large.";
    if ((encoding ? body : json).length > maxBytes) return `!The body is over ${maxBytes} bytes.`;
    const unchanged = bare && body === given.data && isDataOf(event, json);
    return `${headers}\n${stringify({ fields, encoding, unchanged })}\n${json}`;
  }

  return {
    /** Before the code is loaded. */
    prepare(json) {
      const settings = shared.settings = parse(json);
      shared.isLogging = settings.logs;
      if (settings.spelled !== undefined) shared.keepDigits(settings.spelled);
    },
    /** @param loaded the module, or a promise of it @param event null: the code is only loaded */
    start(loaded, event) {
      const call = ({ default: transform }) => {
        if (typeof transform !== "function") answer = "!The code must export a function as its default.";
        else if (event === null) answer = '{}\n{"fields":[]}\nnull';
        else {
          const given = parse(event);
          when(transform(given), (made) => answer = describe(made, shared.settings, event, given));
        }
      };
      if (loaded instanceof Promise) when(loaded, call);
      else call(loaded);
    },
    thrown,
    /** Undefined while a promise is pending. */
    answer: () => answer,
  };
}
