/** What is accepted for a source, but is probably a mistake. Pure. */
import type { FieldError } from "../../../lib/errors.ts";
import { signsUrl } from "../../../lib/sources/provider.ts";
import { type ProviderChoice, providerOf } from "../../../lib/sources/providers.ts";

/** @param hasPublicUrl a setting names the service's URL */
export function sourceWarnings(source: ProviderChoice, hasPublicUrl: boolean | undefined): FieldError[] {
  const { custom } = source, provider = providerOf(source), warnings: FieldError[] = [];
  const sendsTime = custom && (custom.value.includes("{timestamp}") || custom.timestamp_header !== null);
  if (sendsTime && !custom.signs.includes("{timestamp}")) {
    warnings.push({
      path: "custom.signs",
      message: "lacks {timestamp}, although the sender sends one. " +
        'Most such senders sign it too, as in "{timestamp}.{body}", and their requests would get 401',
    });
  }
  if (signsUrl(provider) && !hasPublicUrl) {
    warnings.push({
      path: "provider",
      message: "signs the source's URL, and PM_PUBLIC_URL is not set. " +
        "Set it if a proxy changes the host or the path, or requests get 401",
    });
  }
  return warnings;
}
