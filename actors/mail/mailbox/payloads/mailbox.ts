/** Every event type of owner kind `mailbox`, in the order in which the catalogue shows them. */
import type { EventType } from "../../../event_types/catalogue.ts";
import { identityTypes } from "./identity.ts";
import { messageTypes, verificationReceived } from "./message.ts";
import { outcomeTypes } from "./outcome.ts";
import { suppressionTypes } from "./suppression.ts";

export const mailboxTypes: EventType[] = [
  ...messageTypes,
  ...outcomeTypes,
  verificationReceived,
  ...suppressionTypes,
  ...identityTypes,
];
