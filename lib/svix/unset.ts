/** Whether a field of Svix's API asks for nothing. Its optional fields default to null, false or an empty value. */
export const isUnset = (value: unknown): boolean =>
  value === undefined || value === null || value === false || value === "" ||
  typeof value === "object" && (Array.isArray(value) ? value : Object.keys(value)).length === 0;
