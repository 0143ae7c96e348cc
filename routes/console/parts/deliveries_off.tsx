/** The banner on every page of a service that runs with `--no-deliveries`. */
import { Note } from "../ui.tsx";

export const DeliveriesOffNote = (): ReturnType<typeof Note> => (
  <Note tone="warn" title="Deliveries are off.">
    <p>
      This service sends no webhooks or e-mail. Events wait until it is started without{" "}
      <code>--no-deliveries</code>.
    </p>
  </Note>
);
