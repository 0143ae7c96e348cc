/** Code that is ready to use. An endpoint gets a copy, so a later release changes nothing that it sends. */
import { CHAT_SERVICES, type Integration, INTEGRATIONS } from "../../../lib/destinations/chat/services.ts";

export type ReadyName = Integration;
export const READY_NAMES = INTEGRATIONS;
export const READY = Object.fromEntries(
  INTEGRATIONS.map((
    name,
  ) => [name, { title: CHAT_SERVICES[name].title, code: CHAT_SERVICES[name].template }]),
) as Record<ReadyName, { title: string; code: string }>;

export const isReadyCode = (code: string): boolean =>
  Object.values(READY).some((ready) => ready.code === code);
