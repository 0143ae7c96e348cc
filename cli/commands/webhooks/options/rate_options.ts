/** An endpoint's rate limit on the command line. */
import { parseRate, rateWords } from "../../../../lib/rate_words.ts";
import { CommandLineError, type Line } from "../../../command.ts";
import type { OptionGroup } from "../option_group.ts";

export const rateOptions: OptionGroup = {
  options: { "max-per-second": { value: "N", about: "requests a second at most; 0.5 is 30 a minute" } },
  unset: { "max-per-second": "max_per_second" },
  fields(line: Line): Record<string, unknown> {
    const text = line.text("max-per-second"), rate = text === undefined ? undefined : parseRate(text);
    if (rate === null) throw new CommandLineError("--max-per-second must be a number such as 1000 or 0.5");
    return { max_per_second: rate };
  },
  show: ({ max_per_second: own, effective_max_per_second: rate = own }) => [
    ["rate limit", rate && `${rateWords(rate)}${own ? "" : " (the tenant's)"}`],
  ],
};
