/** Reads what Svix's list of endpoints leaves out: the secret, the headers, and the features of its cloud. */
import * as z from "zod";
import { type Json, segment } from "../../api.ts";
import { Refused } from "../../command.ts";
import { deniesRoute, isAbsent, type SvixClient, type SvixResponse } from "./client.ts";
import { unknownFieldsOf } from "./known_fields.ts";

export type Feature = "transformation" | "oauth" | "mtls" | "ca";

export interface EndpointDetails {
  /** Null: Svix does not show it to this token. */
  secret: string | null;
  /** Null: likewise. `sensitive` has the names whose values Svix hides. */
  headers: z.output<typeof headersOut> | null;
  /** Those that the endpoint uses. */
  features: Feature[];
  /** Those that Svix does not tell this token about. */
  unknownFeatures: Feature[];
  /** Its OAuth settings, as far as Svix shows them. */
  oauth?: z.output<typeof oauthOut> | undefined;
  /** The code and the variables of its transformation, if it uses one. */
  transformation?: object | undefined;
  /** Of its secret and its headers (`known_fields.ts`). */
  unknownFields: string[];
}

const headersOut = z.object({
  headers: z.record(z.string(), z.string()),
  sensitive: z.array(z.string()).nullish().transform((names) => names ?? []),
});

const names = z.record(z.string(), z.unknown()).nullish().transform((map) => Object.keys(map ?? {}));
const oauthOut = z.object({
  grantType: z.string().nullish(),
  authMethod: z.string().nullish(),
  extraParams: names,
  extraHeaders: names,
});

type Probe = [route: string, isOn: (body: Json) => boolean];
const isEnabled = (body: Json): boolean => body.enabled === true;

/** The first route that exists decides. `oauth` and `mtls` respond only for an endpoint that has them. */
const PROBES: Record<Feature, Probe[]> = {
  transformation: [["transformation", isEnabled]],
  oauth: [["oauth-config", isEnabled], ["oauth", (body) => Boolean(body.tokenUrl)]],
  mtls: [["mtls-config", isEnabled], ["mtls", () => true]],
  ca: [["ca", (body) => Boolean(body.cert)]],
};

export class EndpointReader {
  /** Routes that this server lacks. Each is asked once, so the open server costs two requests an endpoint. */
  readonly #missingRoutes = new Set<string>();
  /** Routes that have responded with 200. They never count as missing. */
  readonly #workingRoutes = new Set<string>();

  constructor(readonly svix: SvixClient) {}

  /** Null if the endpoint was deleted. @throws Refused */
  async read(appId: string, endpointId: string): Promise<EndpointDetails | null> {
    const path = `/app/${segment(appId)}/endpoint/${segment(endpointId)}`;
    const features: Feature[] = [], unknownFeatures: Feature[] = [];
    let oauth: EndpointDetails["oauth"], transformation: object | undefined;
    for (const feature of Object.keys(PROBES) as Feature[]) {
      const settings = await this.#settingsOf(path, feature);
      if (settings !== false) (settings ? features : unknownFeatures).push(feature);
      if (settings && feature === "oauth") oauth = oauthOut.safeParse(settings.config ?? settings).data;
      if (settings && feature === "transformation") {
        transformation = { code: settings.code ?? null, variables: settings.variables ?? null };
      }
    }
    const { headers, unknownFields } = await this.#headers(path);
    // Last, because it shows that no earlier 404 meant a deleted endpoint.
    const response = await this.svix.get(`${path}/secret`), { status, body } = response;
    if (status === 404 && body) return null;
    if (status !== 403 && (status !== 200 || typeof body?.key !== "string")) {
      throw this.svix.unexpected(response, "the secret");
    }
    if (status === 200) unknownFields.push(...unknownFieldsOf("secret", body));
    const secret = status === 200 ? body.key : null;
    return { secret, headers, features, unknownFeatures, oauth, transformation, unknownFields };
  }

  /** @throws Refused when a route that has worked seems to be missing, as behind a proxy during a deployment */
  async #get(path: string, route: string): Promise<SvixResponse> {
    const response = await this.svix.get(`${path}/${route}`);
    if (response.status === 200 && response.body) this.#workingRoutes.add(route);
    if (!deniesRoute(response) || !this.#workingRoutes.has(route)) return response;
    throw new Refused(
      "svix_response",
      `Cannot read its ${route} from ${this.svix.origin}: status ${response.status}, from a route that has worked.`,
      "Run the import again.",
    );
  }

  async #headers(path: string): Promise<Pick<EndpointDetails, "headers" | "unknownFields">> {
    const response = await this.#get(path, "headers");
    if (response.status === 403) return { headers: null, unknownFields: [] };
    if (isAbsent(response)) return { headers: { headers: {}, sensitive: [] }, unknownFields: [] };
    const { data } = headersOut.safeParse(response.body);
    if (response.status !== 200 || data === undefined) throw this.svix.unexpected(response, "the headers");
    return { headers: data, unknownFields: unknownFieldsOf("headers", response.body) };
  }

  /** False: the endpoint does not use the feature. Null: unknown. */
  async #settingsOf(path: string, feature: Feature): Promise<Json | false | null> {
    for (const [route, isOn] of PROBES[feature]) {
      if (this.#missingRoutes.has(route) && !this.#workingRoutes.has(route)) continue;
      const response = await this.#get(path, route), { status, body } = response;
      if (status === 200 && body) return isOn(body) && body;
      if (!isAbsent(response)) return null;
      if (deniesRoute(response)) this.#missingRoutes.add(route);
    }
    return false;
  }
}
