/**
 * The description of every setting, in reading order. `deno task settings` writes `docs/reference/settings.md` and
 * `.env.example` from it. The service does not load it.
 */
import type { Variables } from "../config_vars.ts";
import { DELIVERY, FEATURES, LIMITS, NETWORK } from "./delivery.ts";
import type { Group } from "./description.ts";
import { EMAIL } from "./email.ts";
import { SINGLE_SIGN_ON } from "./oidc.ts";
import { COMMANDS, OBSERVABILITY, SECRETS, SERVER, STORE } from "./service.ts";

const ALL = [
  SERVER,
  STORE,
  SECRETS,
  DELIVERY,
  NETWORK,
  LIMITS,
  FEATURES,
  EMAIL,
  SINGLE_SIGN_ON,
  OBSERVABILITY,
  COMMANDS,
] as const;

type NamesOf<G> = G extends Group ? keyof G["settings"] : never;
type Undescribed = Exclude<keyof Variables, NamesOf<typeof ALL[number]>>;

/** A variable without a description does not compile: the error names it as a missing property. */
export const GROUPS: readonly Group[] & Record<Undescribed, "needs a description"> = ALL;
