/** The card of the endpoints that subscribe to an event type. */
import { takes } from "../../../../lib/events/match.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { AudienceMark } from "../../parts/audience.tsx";
import type { Endpoint } from "../../reach.ts";
import { EndpointBadge } from "../../status.tsx";
import type { Html } from "../../table.ts";
import { Card } from "../../ui/kit.ts";

interface SubscribersProps {
  type: string;
  endpoints: readonly Endpoint[];
  /** Null: the list is of some endpoints only, so its length says nothing. */
  total: string | null;
  tenants?: ReadonlyMap<string | null, string>;
  footer?: Html;
  now: number;
}

export const Subscribers = ({ type, endpoints, total, tenants, footer, now }: SubscribersProps): Html => (
  <Card
    id="subscribers"
    title={<>Subscribed endpoints {total && <span class="count">{total}</span>}</>}
    footer={footer}
    flush
  >
    <table hidden={endpoints.length === 0}>
      <tbody>
        {endpoints.map((endpoint) => {
          const { row } = endpoint, pattern = row.events.find((one) => one !== type && takes([one], type));
          const details = [tenants?.get(row.tenant_id), pattern === "*" ? "All types" : pattern];
          return (
            <tr>
              <td class="break">
                <a class="row-link" href={`/console/endpoints/${row.id}`}>{nameOf(row)}</a>
                <AudienceMark row={row} />
                <small>{details.filter(Boolean).join(" · ")}</small>
              </td>
              <td class="num">
                <EndpointBadge endpoint={endpoint} now={now} quiet />
              </td>
            </tr>
          );
        })}
      </tbody>
    </table>
  </Card>
);
