/** The IP addresses of this machine's network interfaces. */
import { networkInterfaces } from "node:os";

/** Null: the system does not tell, as in a sandbox without netlink sockets. */
export function ownAddresses(): string[] | null {
  try {
    return Object.values(networkInterfaces()).flatMap((list = []) => list.map(({ address }) => address));
  } catch {
    return null;
  }
}
