/**
 * Finds the engine and the senders by `PM_WORKERS_JURISDICTION` and `PM_WORKERS_LOCATION`. A location is only a hint
 * for an object's creation. A jurisdiction is part of its id, so `store/jurisdiction.ts` guards against a change.
 */
import { OperatorError } from "../../lib/errors.ts";
import { WORKERS_PLACEMENT } from "../../lib/settings/workers_placement.ts";
import type { Env, ObjectBinding, ObjectNamespace, ObjectStub } from "./platform.ts";
import { variableOf } from "./variables.ts";

/** The name is part of the store's identity: another one is a new, empty store. */
const ENGINE_NAME = "engine";

/** The cron trigger's request. No client reaches the Worker under this name, and it would do no harm. */
export const REVIVE_URL = "https://cron.invalid/revive";

export class PlacementError extends OperatorError {
  override name = "PlacementError";
}

/** @throws PlacementError before any object is called, which would create it in the wrong place */
function settingOf(env: Env, name: keyof typeof WORKERS_PLACEMENT): string | null {
  const value = variableOf(env, name), choices: readonly string[] = WORKERS_PLACEMENT[name];
  if (value === null || choices.includes(value)) return value;
  throw new PlacementError(`Cannot start: ${name} must be one of: ${choices.join(", ")}.`);
}

export const jurisdictionOf = (env: Env): string | null => settingOf(env, "PM_WORKERS_JURISDICTION");

export const engineOf = (env: Env, jurisdiction: string | null = jurisdictionOf(env)): ObjectStub =>
  placed(env.ENGINE, env, jurisdiction).getByName(ENGINE_NAME);

export const sendersOf = (env: Env): ObjectNamespace => placed(env.SENDER, env, jurisdictionOf(env));

function placed(binding: ObjectBinding, env: Env, jurisdiction: string | null): ObjectNamespace {
  const locationHint = settingOf(env, "PM_WORKERS_LOCATION");
  const namespace = jurisdiction === null ? binding : restricted(binding, jurisdiction);
  return locationHint === null
    ? namespace
    : { getByName: (name) => namespace.getByName(name, { locationHint }) };
}

function restricted(binding: ObjectBinding, jurisdiction: string): ObjectNamespace {
  try {
    return binding.jurisdiction(jurisdiction);
  } catch (error) {
    throw new PlacementError(
      `Cannot start: the platform refuses PM_WORKERS_JURISDICTION=${jurisdiction}. ${
        (error as Error).message
      }`,
    );
  }
}
