/** Says that deliveries wait for a fault on our side. No delivery log shows it, since no attempt is used (D4). */
import { OWN_FAULTS, type OwnFault } from "../../lib/http/own_faults.ts";
import type { EndpointId } from "../../lib/ids.ts";
import { nameOf } from "../api/endpoints/name.ts";
import { count } from "./format.ts";
import { type Endpoint, readEndpoints } from "./reach.ts";
import type { ConsoleContext, Html } from "./table.ts";
import { Note } from "./ui/kit.ts";
import { AudienceMark } from "./parts/audience.tsx";

/** So many endpoints are named for each fault. */
const MAX_NAMED = 5;

export interface MetFault {
  fault: OwnFault;
  /** Some of the endpoints that met it, and how many others did. */
  named?: readonly Endpoint[];
  others?: number;
}

/** @param among the visitor's endpoints. Null: all. */
export function faultsMet(c: ConsoleContext, among: readonly EndpointId[] | null): Promise<MetFault[]> {
  const { kv, guard: { ownFaults } } = c.services;
  return Promise.all(
    ownFaults.of(among).map(async (fault) => {
      const ids = ownFaults.endpointsWith(fault).filter((id) => among?.includes(id) ?? true);
      const named = await readEndpoints(kv, ids.slice(0, MAX_NAMED));
      return { fault, named, others: ids.length - named.length };
    }),
  );
}

export function OwnFaultNotes({ c, faults }: { c: ConsoleContext; faults: readonly MetFault[] }): Html {
  const isOperator = c.visitor.key.level === "platform" && !c.visitor.portal;
  return (
    <>
      {faults.map(({ fault, named = [], others = 0 }) => (
        <Note tone="bad" title={isOperator ? `${OWN_FAULTS[fault].what}.` : "We cannot send at the moment."}>
          <p>
            Deliveries wait without using up attempts, and resume automatically once it is fixed. {isOperator
              ? OWN_FAULTS[fault].fix
              : `If it continues, give the service's operator this code: ${fault}.`}
          </p>
          {named.length === 0 ? null : (
            <p>
              Affected: {named.map(({ row }, i) => (
                <>
                  {i > 0 ? ", " : ""}
                  <a href={`/console/endpoints/${row.id}`}>{nameOf(row)}</a>
                  <AudienceMark row={row} />
                </>
              ))}
              {others > 0 ? ` and ${count(others)} more` : ""}
            </p>
          )}
        </Note>
      ))}
    </>
  );
}
