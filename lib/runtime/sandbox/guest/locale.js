// Runs inside the sandbox. `Intl` and the `toLocale…` methods, answered by the host (`host/intl.ts`).
export default function install(shared, methodsByClass) {
  const { host, define, stringify } = shared;
  function listOf(locales = []) {
    // Payloads often give a locale as `null` or `en_US`, which must not hold events.
    const list = typeof locales === "string" && locales ? [locales] : Array.from(locales || [], String);
    return list.map((locale) => locale.replaceAll("_", "-"));
  }

  // JSON has no NaN, -0 or BigInt, and a text keeps all digits.
  const decimalOf = (value) =>
    Object.is(value, -0)
      ? "-0"
      : `${shared.exact(typeof value === "bigint" || typeof value === "string" ? value : +value)}`;
  function timeOf(date) {
    if (Number.isNaN(+date)) throw new RangeError("Invalid time value");
    return +date;
  }
  const ARGUMENTS = {
    DateTimeFormat: (dates) => dates[0] === undefined ? [] : dates.map(timeOf),
    DisplayNames: ([code]) => [`${code}`],
    ListFormat: ([items = []]) => [[...items]],
    NumberFormat: (numbers) => numbers.map(decimalOf),
    PluralRules: ([count]) => [decimalOf(count)],
    RelativeTimeFormat: ([count, unit]) => [decimalOf(count), `${unit}`],
  };
  const run = (kind, locales, options, method, args) =>
    host("intl", kind, listOf(locales), { ...options }, method, ARGUMENTS[kind](args));

  /** A sort makes many thousand comparisons. So the host is asked once for each text, for its rank (`host/ranks.ts`). */
  function newComparer(locales, options) {
    const id = host("collator", locales, options), ids = new Map();
    let ranks = [];
    function add(text) {
      const answer = host("rank", id, text);
      if (typeof answer === "number") ranks.push(answer);
      else ranks = answer;
      ids.set(text, ranks.length - 1);
      return ranks.length - 1;
    }
    return (a, b) => {
      const first = ids.get(a) ?? add(a), second = ids.get(b) ?? add(b);
      return ranks[first] < ranks[second] ? -1 : ranks[first] > ranks[second] ? 1 : 0;
    };
  }
  const comparers = new Map();
  function comparerOf(locales, options) {
    const isPlain = options === undefined && typeof locales !== "object";
    const key = isPlain ? locales : stringify([locales, options]);
    return comparers.get(key) ?? comparers.set(key, newComparer(listOf(locales), { ...options })).get(key);
  }

  const Intl = {};
  for (const [kind, methods] of Object.entries(methodsByClass)) {
    const Formatter = function (locales, given) {
      const options = { ...given }, self = Object.create((new.target ?? Formatter).prototype);
      const resolvedOptions = () => host("intl", kind, listOf(locales), options, "resolvedOptions", []);
      resolvedOptions(); // throws for a wrong locale or option
      define(self, { resolvedOptions });
      for (const method of methods) {
        // `list.map(formatter.format)` passes further arguments.
        const takesTwo = method.includes("Range") || kind === "RelativeTimeFormat";
        define(self, { [method]: (a, b) => run(kind, locales, options, method, takesTwo ? [a, b] : [a]) });
      }
      if (kind === "Collator") {
        const compare = comparerOf(locales, options);
        define(self, { compare: (a, b) => compare(`${a}`, `${b}`) });
      }
      return self;
    };
    define(Formatter, { supportedLocalesOf: (locales) => host("supportedLocales", kind, listOf(locales)) });
    define(Intl, { [kind]: Formatter });
  }
  define(globalThis, { Intl });

  const DATE = {
    fields: ["weekday", "year", "month", "day"],
    style: "dateStyle",
    usual: ["year", "month", "day"],
  };
  const TIME = {
    fields: ["dayPeriod", "hour", "minute", "second", "fractionalSecondDigits"],
    style: "timeStyle",
    usual: ["hour", "minute", "second"],
  };
  /** Each method has its own default fields, which apply when none of its fields is asked for. */
  const dateMethod = (...parts) =>
    function (locales, given) {
      if (Number.isNaN(this.getTime())) return "Invalid Date";
      const options = { ...given }, has = (name) => options[name] !== undefined;
      const other = [DATE, TIME].find((part) => !parts.includes(part) && has(part.style));
      if (other !== undefined) throw new TypeError(`Invalid option: ${other.style}`);
      if (!parts.some(({ fields, style }) => has(style) || fields.some(has))) {
        for (const name of parts.flatMap(({ usual }) => usual)) options[name] = "numeric";
      }
      return run("DateTimeFormat", locales, options, "format", [this]);
    };
  define(Date.prototype, {
    toLocaleString: dateMethod(DATE, TIME),
    toLocaleDateString: dateMethod(DATE),
    toLocaleTimeString: dateMethod(TIME),
  });

  function ofNumber(locales, options) {
    return run("NumberFormat", locales, options, "format", [this.valueOf()]);
  }
  function ofList(locales, options) {
    return Array.from(this, (item) => item?.toLocaleString(locales, options) ?? "").join();
  }
  for (const { prototype } of [Number, BigInt]) define(prototype, { toLocaleString: ofNumber });
  for (const { prototype } of [Array, Object.getPrototypeOf(Uint8Array)]) {
    define(prototype, { toLocaleString: ofList });
  }

  const caseMethod = (upper) =>
    function (locales) {
      if (locales !== undefined) return host("changeCase", `${this}`, listOf(locales), upper);
      return upper ? `${this}`.toUpperCase() : `${this}`.toLowerCase();
    };
  define(String.prototype, {
    toLocaleUpperCase: caseMethod(true),
    toLocaleLowerCase: caseMethod(false),
    localeCompare(other, locales, options) {
      return comparerOf(locales, options)(`${this}`, `${other}`);
    },
  });
}
