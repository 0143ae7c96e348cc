/** An endpoint for all customers is created only when its form confirms that. */
import { malformed } from "../../../../../lib/json/json.ts";
import type { Place } from "../../../reach.ts";
import { Note } from "../../../ui/kit.ts";
import type { Part } from "../form/part.ts";

/** The query parameter that opens the form, and the name of its checkbox. */
export const ALL_CUSTOMERS = "all_customers";
const CONFIRMED = "confirmed";

export const everyCustomerOf = ({ partner }: Place): string =>
  `every customer${partner === null ? "" : ` of ${partner.name}`}, including future ones`;

export const allCustomersPart: Part = {
  setting: "events",
  labels: { [ALL_CUSTOMERS]: "All customers" },
  render: ({ c, place }) =>
    place.tenant === null && (
      <Note tone="warn" title={`This endpoint will receive the events of ${everyCustomerOf(place)}.`}>
        <p>
          If it belongs to a customer, <a href={c.url.pathname}>choose that customer</a> instead.
        </p>
        <label class="check">
          <input
            id={ALL_CUSTOMERS}
            name={ALL_CUSTOMERS}
            type="checkbox"
            value={CONFIRMED}
            required
            checked={c.form.get(ALL_CUSTOMERS) === CONFIRMED}
          />
          Yes, send all customers' events here
        </label>
      </Note>
    ),
  read({ c, place }) {
    if (place.tenant !== null || c.form.get(ALL_CUSTOMERS) === CONFIRMED) return {};
    throw malformed("confirm this, or choose one customer", ALL_CUSTOMERS);
  },
};
