import { compareNumerically } from "../../text/numeric_order.ts";

export const isBefore = (release: string, other: string): boolean => compareNumerically(release, other) < 0;
