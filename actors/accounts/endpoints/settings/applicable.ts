/** Which settings have an effect for a destination kind, so that forms offer no others. Pure. */
import { isChatHost } from "../../../../lib/destinations/chat/services.ts";
import { DESTINATION_KINDS, type KindName } from "../../../../lib/destinations/kinds.ts";
import { type SettingName, SETTINGS } from "./all.ts";

/** @param url of an existing endpoint. It may lead to a proxy or a compatible server instead of the service itself. */
export function appliesTo(setting: SettingName, kind: KindName, url?: string): boolean {
  const { configuration } = DESTINATION_KINDS[kind];
  const isOwnServer = kind === "webhook" ||
    url !== undefined && !(configuration ? configuration.isServiceUrl(new URL(url)) : isChatHost(url));
  const hasAttributes = configuration && configuration.attributes.max !== 0;
  return {
    all: true,
    url: !configuration,
    destination: configuration !== undefined,
    receiver: !configuration && isOwnServer, // the customer's own code responds
    headers: hasAttributes ?? isOwnServer, // somebody reads the request's headers, or a message's attributes
    body: hasAttributes ?? kind === "webhook", // a chat's template writes its own body
    tls: isOwnServer,
  }[SETTINGS[setting].traits.kinds];
}
