/** For a dry run: whether the service would refuse a URL. That depends on its settings and its DNS. */
import type { FieldError } from "../../../lib/errors.ts";
import { splitUserinfo } from "../../../lib/http/auth/userinfo.ts";
import { judgeUrl, type UrlRules } from "../../../lib/http/ssrf/url.ts";
import type { Api } from "../../api.ts";
import { Refused } from "../../command.ts";
import { FIX_IN_SVIX } from "../findings.ts";

const NO_SETTINGS: UrlRules = {
  apiHost: null,
  consoleHost: null,
  platformDomain: null,
  allowedTargets: new Set(),
};
/** The rules that no setting lifts, and that an origin alone does not show. */
const TEXT_RULES: ReadonlySet<string> = new Set(["length", "characters", "fragment", "invalid_url"]);

export class UrlCheck {
  readonly #faultOfOrigin = new Map<string, Promise<string | undefined>>();

  constructor(readonly api: Api) {}

  /** @throws Refused as creating the endpoint would */
  async require(given: string): Promise<void> {
    const url = splitUserinfo(given)?.url ?? given, verdict = judgeUrl(url, NO_SETTINGS);
    const fault = !verdict.ok && (TEXT_RULES.has(verdict.rule) || !/^https?:\/\//i.test(url))
      ? verdict.message
      : await this.#faultOf(URL.parse(url)?.origin ?? url);
    if (fault === undefined) return;
    throw new Refused(
      "invalid_request",
      `Cannot import the endpoint: url: ${fault.replace(/\.$/, "")}.`,
      FIX_IN_SVIX,
      {
        errors: [{ path: "url", message: fault }],
      },
    );
  }

  #faultOf(origin: string): Promise<string | undefined> {
    if (!this.#faultOfOrigin.has(origin)) this.#faultOfOrigin.set(origin, this.#ask(origin));
    return this.#faultOfOrigin.get(origin)!;
  }

  /** The service lists all faults of a request at once. `*` twice is always one, so nothing is created. */
  async #ask(origin: string): Promise<string | undefined> {
    try {
      await this.api.call("POST", "/v1/webhooks", { url: origin, events: ["*", "*"] });
      return undefined;
    } catch (error) {
      if (!(error instanceof Refused) || error.code !== "invalid_request") throw error;
      return urlFaultOf(error);
    }
  }
}

export const urlFaultOf = ({ details }: Refused): string | undefined =>
  (details as { errors?: FieldError[] } | undefined)?.errors?.find(({ path }) => path === "url")?.message;
