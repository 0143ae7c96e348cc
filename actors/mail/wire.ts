/** Builds the mail product's part of the system. */
import type { TenantId } from "../../lib/ids.ts";
import { mailKeys } from "../../lib/store/rows/mail.ts";
import type { Core } from "../core/wire.ts";
import type { FlowObserver } from "../delivery/model/observer.ts";
import { makeNotifier } from "./notifier/notifier.ts";
import { makeMail } from "./types.ts";

export function wireMail(core: Core, observer: Pick<FlowObserver, "handOffFailed"> = {}) {
  const notifier = makeNotifier({
    ...core,
    failed: (event, error) => observer.handOffFailed?.(event, error),
  });
  const preferences = mailKeys.notificationPrefs("" as TenantId);
  core.watched.onWrite(preferences, ({ key }) => notifier.forget(key[1] as TenantId));
  return { mail: makeMail(core.kv), notifier };
}
