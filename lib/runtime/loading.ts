/** Lazy loading of code and assets. A load that fails is a 503, and the next request tries it again. */
import { ApiError } from "../errors.ts";

const RESTART =
  "If the package was replaced while the service ran, the operator should restart the service. " +
  "If that does not help, the installation is incomplete: install it again.";

export class LoadError extends ApiError {
  /** The fields of the log line `load_failed`. */
  readonly fields: { part: string; reason: string };

  /** @param part an asset's name, or a part of the code @param reason a code, such as `ENOENT` */
  constructor(part: string, reason: string, fix: string = RESTART) {
    super("unavailable", `Cannot load ${part}: it is missing or unreadable (${reason}).`, fix);
    this.fields = { part, reason };
  }
}

/** An error's code or class. Its message may hold paths of the server, which a public response must not show. */
export function reasonOf(error: unknown): string {
  const { code, name } = error as Error & { code?: unknown };
  return typeof code === "string" ? code : name;
}

/** Turns the failure of an `import()` into a `LoadError`. @param part names the code in the response and the log */
export const loadCode = <T>(part: string, module: Promise<T>): Promise<T> =>
  module.catch((error) => {
    throw new LoadError(part, reasonOf(error));
  });

/** Memoizes the first call that succeeds, whatever the arguments of later calls. Concurrent calls share one load. */
export function loadOnce<Args extends unknown[], T>(
  load: (...args: Args) => Promise<T>,
): (...args: Args) => Promise<T> {
  let loaded: Promise<T> | null = null;
  return (...args) =>
    loaded ??= load(...args).catch((error) => {
      loaded = null;
      throw error;
    });
}
