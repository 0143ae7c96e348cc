/** A command line without options, for code that a test calls without a command. */
import { Line } from "../../cli/command.ts";

export const lineWith = (env: Record<string, string>, notice: (text: string) => void = () => {}): Line =>
  Object.assign(new Line({}, [], { env: () => env } as never), { notice });

/** The response with the header by which the command knows the service. */
export const asService = ({ body, status, headers }: Response): Response =>
  new Response(body, {
    status,
    headers: { "request-id": "req_01K6F5CYZG0000000000000000", ...Object.fromEntries(headers) },
  });
