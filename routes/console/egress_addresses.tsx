/** The addresses that deliveries come from (`PM_EGRESS_ADDRESSES`), for a receiver's firewall. */
import type { Html } from "./table.ts";
import { Card, Code } from "./ui/kit.ts";

export function EgressAddresses({ addresses = [] }: { addresses: readonly string[] | undefined }): Html {
  if (addresses.length === 0) return null;
  return (
    <Card id="source-addresses" title="Source IP addresses">
      <div class="stack">
        <p>
          Deliveries come from{" "}
          {addresses.length === 1 ? "this address. Allow it" : "these addresses. Allow them all"}{" "}
          in your firewall, and still verify each signature.
        </p>
        <Code id="egress-addresses" label="Source IP addresses" text={addresses.join("\n")} />
      </div>
    </Card>
  );
}

/** The same in one line, for pages where a receiver is set up. */
export function EgressAddressHint({ addresses = [] }: { addresses: readonly string[] | undefined }): Html {
  if (addresses.length === 0) return null;
  return (
    <small>
      Behind a firewall? Deliveries come from <span class="mono">{addresses.join(", ")}</span>.
    </small>
  );
}
