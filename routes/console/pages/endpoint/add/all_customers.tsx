/** An endpoint for all customers is created only when its form confirms that. */
import { ApiError } from "../../../../../lib/errors.ts";
import type { Place } from "../../../reach.ts";
import type { ConsoleContext, Html } from "../../../table.ts";
import { described, Note } from "../../../ui/kit.ts";

/** The query parameter that opens the form, and the name of its checkbox. */
export const ALL_CUSTOMERS = "all_customers";
export const ALL_CUSTOMERS_LABEL = { [ALL_CUSTOMERS]: "All customers" };
const CONFIRMED = "confirmed";

export const everyCustomerOf = ({ partner }: Place): string =>
  `every customer${partner === null ? "" : ` of ${partner.name}`}, including future ones`;

/** @throws ApiError 400 above a tenant, unless the box is ticked */
export function demandConfirmation({ form }: ConsoleContext, place: Place): void {
  if (place.tenant !== null || form.get(ALL_CUSTOMERS) === CONFIRMED) return;
  throw new ApiError("invalid_request", "Cannot create the endpoint: all customers are not confirmed.", "", {
    errors: [{ path: ALL_CUSTOMERS, message: "confirm this, or choose one customer" }],
  });
}

/** Nothing in a tenant. @param action the form's path */
export function AllCustomersField(
  { c, place, action, error }: { c: ConsoleContext; place: Place; action: string; error: string | undefined },
): Html {
  if (place.tenant !== null) return null;
  return (
    <Note tone="warn" title={`This URL will receive the events of ${everyCustomerOf(place)}.`}>
      <p>
        If it belongs to a customer, <a href={action}>choose that customer</a> instead.
      </p>
      <div class="field">
        <label class="check">
          <input
            id={ALL_CUSTOMERS}
            name={ALL_CUSTOMERS}
            type="checkbox"
            value={CONFIRMED}
            required
            checked={c.form.get(ALL_CUSTOMERS) === CONFIRMED}
            {...described(ALL_CUSTOMERS, error, false)}
          />
          <span>Yes, send all customers' events to this URL</span>
        </label>
        {error ? <div class="error" id={`${ALL_CUSTOMERS}-error`}>{error}</div> : null}
      </div>
    </Note>
  );
}
