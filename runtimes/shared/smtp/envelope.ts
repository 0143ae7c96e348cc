/** Offers an envelope to the server, and stops before DATA. */
import type SMTPConnection from "nodemailer/lib/smtp-connection";
import type { EnvelopeFault } from "../../../lib/runtime/mailer.ts";
import { faultOf } from "./faults.ts";

const METHOD = "ENVELOPE";

/** Nodemailer's `send` always goes on to DATA. Only a custom login method may send single commands. */
export function tryEnvelope(
  connection: SMTPConnection,
  from: string,
  to: string,
  end: (fault: EnvelopeFault | null) => void,
): void {
  connection.customAuth.set(METHOD, async ({ sendCommand }) => {
    for (const [command, address] of [["MAIL FROM", from], ["RCPT TO", to]]) {
      const { status, response } = await sendCommand(`${command}:<${address}>`);
      if (status >= 200 && status < 300) continue;
      const fault = faultOf({ command, response, responseCode: status });
      return end({ ...fault, atRecipient: command === "RCPT TO" });
    }
    end(null);
  });
  connection.login({ method: METHOD }, (error) => error && end({ reason: "connect" }));
}
