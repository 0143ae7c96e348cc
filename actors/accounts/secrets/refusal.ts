/** The words for secrets that are not the store's: where the right ones are, and what replacing them loses. */
import { OperatorError } from "../../../lib/errors.ts";
import type { SecretName, Verdict } from "./verdict.ts";

const LOSSES: Readonly<Record<SecretName, string>> = {
  PM_MASTER_KEY: "the signing secrets, headers and credentials that it encrypted, and stored responses. " +
    "Such an endpoint receives nothing until it has new ones: pylota-webhooks endpoints rotate ID --overlap-hours 0",
  PM_KEY_PEPPER: "every API key, also a PM_FIRST_KEY that was used, and all sessions and portal links. " +
    "Create a new key: pylota-webhooks keys create --level platform",
  PM_HASH_KEY:
    "cursors, links in alert e-mails, mail suppressions and the signing secrets of pylota listen. " +
    "A request that repeats an earlier idempotency key is refused, and each outbox needs: pylota-webhooks outbox release",
};

const listOf = (names: readonly string[]): string => names.join(", ").replace(/, (\w+)$/, " and $1");

export class WrongSecretsError extends OperatorError {
  override name = "WrongSecretsError";
  /** What is wrong, as a clause. */
  readonly problem: string;
  /** What to do, in lines. */
  readonly fix: readonly string[];

  /** @param whereRight a sentence that says where the store's secrets are */
  constructor({ wrong, endpoints: { total, unreadable }, code }: Verdict, whereRight: string) {
    const problem = `${listOf(wrong)} ${
      wrong.length === 1 ? "is" : "are"
    } not what the store was written with`;
    const rotation =
      `${unreadable} of ${total} endpoints cannot be decrypted. During a rotation, set the old ` +
      "master key and PM_MASTER_KEY_NEXT until pylota-webhooks secrets rotate-master has finished.";
    const fix = [
      whereRight,
      ...wrong.includes("PM_MASTER_KEY") && unreadable > 0 ? [rotation] : [],
      `If a secret is lost, or was changed on purpose, start once with PM_REPLACE_SECRETS=${code}`,
      "Events, tenants and endpoints are kept. You lose:",
      ...wrong.map((name) => `- with ${name}: ${LOSSES[name]}`),
    ];
    super([`Cannot use this store: ${problem}.`, ...fix].join("\n  "));
    this.problem = problem;
    this.fix = fix;
  }
}
