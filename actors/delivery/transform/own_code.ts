/** What people are told where the sandbox runs only the built-in templates (`Sandbox.whyNoOwnCode`). */
import { ApiError } from "../../../lib/errors.ts";
import type { Sandbox } from "../../../lib/runtime/ports.ts";

/** The result of other code. It holds only while the store is on such a host. */
export interface Refused {
  error: string;
  refused: true;
}

const TEMPLATES = "the built-in template for Slack, Teams or Discord";

/** For a delivery that is held. */
export const refusedBy = ({ whyNoOwnCode }: Sandbox): Refused => ({
  error: `Cannot run this code: ${whyNoOwnCode}. Remove the transformation, or replace it with ${TEMPLATES}.`,
  refused: true,
});

/** For a request that saves code or tries it out. @param path of the field that holds it */
export const ownCodeRefused = ({ whyNoOwnCode }: Sandbox, path: string): ApiError =>
  new ApiError(
    "invalid_request",
    `Cannot use code of your own: ${whyNoOwnCode}.`,
    `Use ${TEMPLATES} unchanged, with "ready". Or transform the event at its receiver.`,
    { errors: [{ path, message: `is not a built-in template, and ${whyNoOwnCode}` }] },
  );
