const BASE32 = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/**
 * An id in the service's format: a prefix and a ULID.
 * @param {"evt" | "req" | "ten"} prefix
 */
export const randomId = (prefix) =>
  `${prefix}_0${Array.from({ length: 25 }, () => BASE32[Math.floor(Math.random() * 32)]).join("")}`;
