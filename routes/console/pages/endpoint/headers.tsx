/** An endpoint's own headers by name, and which of them are not sent. Values are not shown here. */
import { headersNotSent } from "../../../../lib/http/endpoint_headers.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Html } from "../../table.ts";

export function HeaderTags({ row: { header_names: names = [] } }: { row: EndpointRow }): Html {
  if (names.length === 0) return <>None</>;
  const notSent = headersNotSent(names);
  return (
    <ul class="tags">
      {names.map((name) => (
        <li class="tag">{notSent.includes(name) ? `${name} (not sent)` : `${name}: ***`}</li>
      ))}
    </ul>
  );
}

/** `x-forwarded-for (not sent), x-tenant` */
export function headerList({ header_names: names = [] }: EndpointRow): string {
  const notSent = headersNotSent(names);
  return names.map((name) => notSent.includes(name) ? `${name} (not sent)` : name).join(", ");
}

/** @param edit the URL of the endpoint's form. Null: the visitor may not change it. */
export function HeadersNotice({ row, edit }: { row: EndpointRow; edit: string | null }): Html {
  const names = headersNotSent(row.header_names);
  if (names.length === 0) return null;
  return (
    <div class="note warn above">
      <p>
        <b>Not sent with deliveries:</b> <span class="mono wrap">{names.join(", ")}</span>
      </p>
      <p>
        A receiver could mistake such a header for one that its proxy or the delivery itself sets.{" "}
        {edit === null ? null : (
          <>
            <a href={edit}>Set the headers again</a> without it, or under another name.
          </>
        )}
      </p>
    </div>
  );
}
