/** The banner on every page of a service that runs with `--no-deliveries`. */
import type { JSX } from "hono/jsx/jsx-runtime";

export const DeliveriesOffNote = (): JSX.Element => (
  <div class="banner" role="status">
    <b>Deliveries are off.</b>
    <span>This service sends no webhooks or e-mail. Events wait until it is started with deliveries on.</span>
  </div>
);
