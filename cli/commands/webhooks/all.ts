/** `pylota-webhooks endpoints …` and `pylota-webhooks dlq …`: endpoints and dead letters over the API. */
import type { Command } from "../../command.ts";
import { deadLetterCommands } from "./dead_letters.ts";
import { deliveryCommands } from "./deliveries.ts";
import { endpointCommands } from "./endpoints.ts";

export const webhookCommands: Command[] = [...endpointCommands, ...deliveryCommands, ...deadLetterCommands];
