/**
 * Keeps a source's types apart from the built-in ones. Receivers and much of the service know an event by its type
 * alone, so no event of a source has a built-in type: it gets a suffix instead.
 *
 *   source `billing`, provider's type `paid`           billing.paid
 *   source `billing`, provider's type `plan_changed`   billing.plan_changed:source
 */
import type { Catalogue } from "./catalogue.ts";

/** @param type `{the source's name}.{the provider's type}` */
export const typeForSource = (type: string, catalogue: Catalogue): string =>
  catalogue.has(type) ? `${type}:source` : type;
