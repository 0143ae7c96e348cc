/**
 * What a `Resolver` rejects with. It says whose fault it is (D4): that of the name's own servers (`name`: charged to
 * the endpoint as `dns`), or that our resolver is out of reach (`ours`: charged to nobody).
 */
export class DnsFailure extends Error {
  constructor(readonly fault: "name" | "ours", message: string) {
    super(message);
  }
}
