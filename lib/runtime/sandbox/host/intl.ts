/**
 * Locale calls of the code, answered by the host's `Intl`. The host's own locale and time zone never show:
 * the defaults are en-US and UTC, and what `Intl` would replace by a default throws.
 */
import { makeLru } from "../../../lru.ts";
import { misspells } from "../../../text/nearest.ts";
import { Ranks } from "./ranks.ts";

type Options = Record<string, unknown>;
type Formatter = Record<string, (...args: unknown[]) => unknown> & { resolvedOptions(): Options };
interface FormatterClass {
  new (locales: string[], options: Options): Formatter;
  supportedLocalesOf(locales: string[]): string[];
}

/** Different combinations of locale and options in one run. */
const MAX_CODE_FORMATTERS = 100;
const FORMATS = ["format", "formatToParts"], RANGES = ["formatRange", "formatRangeToParts"];
/** The classes that code may use, with their methods. A collator compares through `rank`. */
export const INTL_METHODS: Record<string, readonly string[]> = {
  Collator: [],
  DateTimeFormat: [...FORMATS, ...RANGES],
  DisplayNames: ["of"],
  ListFormat: FORMATS,
  NumberFormat: [...FORMATS, ...RANGES],
  PluralRules: ["select"],
  RelativeTimeFormat: FORMATS,
};
const DEFAULT_LOCALE = "en-US";
const MAX_LOCALES = 20;
const HUGE_EXPONENT = /e[+-]?0*[1-9]\d{3}/i;

const formatters = makeLru<string, Formatter>(MAX_CODE_FORMATTERS);

/** The locale functions of one run. Each throws TypeError or RangeError, as `Intl` does. */
export class IntlCalls {
  readonly #used = new Set<string>();
  readonly #ranks: Ranks[] = [];

  #formatter(kind: string, locales: string[], options: Options): Formatter {
    const key = JSON.stringify([kind, locales, options]);
    // Each holds native memory that no limit of the sandbox counts.
    if (this.#used.add(key).size > MAX_CODE_FORMATTERS) {
      throw new RangeError(`The code uses more than ${MAX_CODE_FORMATTERS} different locale formats.`);
    }
    const formatter = formatters.get(key) ?? createFormatter(kind, locales, options);
    formatters.set(key, formatter);
    return formatter;
  }

  /** @returns its id for `rank` */
  collator(locales: string[], options: Options): number {
    const { compare } = this.#formatter("Collator", locales, options) as unknown as Intl.Collator;
    return this.#ranks.push(new Ranks(compare)) - 1;
  }

  rank(collator: number, text: string): number | number[] {
    return this.#ranks[collator]!.add(text);
  }

  call(kind: string, locales: string[], options: Options, method: string, args: unknown[]): unknown {
    const formatter = this.#formatter(kind, locales, options);
    if (method === "resolvedOptions") return formatter.resolvedOptions();
    if (!INTL_METHODS[kind]!.includes(method)) throw new TypeError(`Intl.${kind} has no such method.`);
    // ICU would write out every zero of "1e-99999999", and no deadline interrupts it (L1).
    if (kind !== "ListFormat" && args.some((arg) => HUGE_EXPONENT.test(String(arg)))) {
      throw new RangeError("The number's exponent is too large to format.");
    }
    return formatter[method]!(...args);
  }
}

export function supportedLocales(kind: string, locales: string[]): string[] {
  if (!Object.hasOwn(INTL_METHODS, kind)) throw new TypeError("Intl has no such class.");
  if (locales.length > MAX_LOCALES) throw new RangeError(`More than ${MAX_LOCALES} locales are given.`);
  return locales.flatMap((locale) => {
    try {
      return classOf(kind).supportedLocalesOf([locale]);
    } catch {
      throw new RangeError(`"${locale}" is not a locale. Write it like "en-US".`);
    }
  });
}

export function changeCase(text: string, locales: string[], upper: boolean): string {
  const [locale] = chosenLocales("DateTimeFormat", locales);
  return upper ? text.toLocaleUpperCase(locale) : text.toLocaleLowerCase(locale);
}

const classOf = (kind: string): FormatterClass => (Intl as unknown as Record<string, FormatterClass>)[kind]!;

function chosenLocales(kind: string, locales: string[]): string[] {
  // "default" is no locale, but a common way to ask for the default one.
  const wanted = locales.map((locale) => locale === "default" ? DEFAULT_LOCALE : locale);
  const supported = supportedLocales(kind, wanted.length === 0 ? [DEFAULT_LOCALE] : wanted);
  if (supported.length === 0) throw new RangeError(`The locale "${locales[0]}" is not supported.`);
  return supported;
}

function createFormatter(kind: string, locales: string[], given: Options): Formatter {
  const chosen = chosenLocales(kind, locales), known = new Set<string>();
  const options = new Proxy(kind === "DateTimeFormat" ? { timeZone: "UTC", ...given } : given, {
    get: (target: Options, name: string) => (known.add(name), target[name]),
  });
  const formatter = new (classOf(kind))(chosen, options), resolved = formatter.resolvedOptions();
  // `Intl` ignores both a misspelt option and a value that it has no data for.
  for (const name of Object.keys(given).filter((name) => !known.has(name))) {
    const meant = [...known].find((one) => misspells(name.toLowerCase(), [one.toLowerCase()]));
    if (meant !== undefined) throw new RangeError(`"${name}" is not an option. Did you mean "${meant}"?`);
  }
  for (const name of ["calendar", "numberingSystem", "collation"]) {
    if (known.has(name) && name in given && String(given[name]).toLowerCase() !== resolved[name]) {
      throw new RangeError(`The ${name} "${given[name]}" is not supported.`);
    }
  }
  return formatter;
}
