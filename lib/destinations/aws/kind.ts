/** What the AWS services share as destination kinds: a service describes one call, and this file signs it and reads its response. */
import * as z from "zod";
import type { CauseText } from "../../failures/attempt_causes.ts";
import type { FieldError } from "../../errors.ts";
import type { Configuration, DestinationKind, Resolved } from "../kind.ts";
import { AWS_CAUSES, serviceCauses } from "./causes.ts";
import { credentialFields, credentialsFault } from "./credentials.ts";
import { endpointUrlWithPath, type Location, locationFields, serviceHosts } from "./location.ts";
import { type Message, messageOf } from "./message.ts";
import { responseReader, type ResponseRules } from "./response.ts";
import { type Call, signedHeaders } from "./signature.ts";

/** Any response to one message fits. */
const MAX_RESPONSE_BYTES = 8_192;

export interface AwsService<Fields extends z.ZodRawShape, Config extends Location>
  extends
    ResponseRules,
    Pick<Configuration<NoInfer<Config>>, "attributes" | "maxTypeChars" | "bodyFault">,
    Pick<DestinationKind<Config>, "title" | "otherTitle" | "objectKey"> {
  /** Its name in host names and signatures: `events`. */
  service: string;
  /** The IAM action of its call, and what that applies to: `sqs:SendMessage` and `queue`. */
  action: string;
  resource: string;
  /** Beside `region`, `endpoint_url` and the credentials. */
  fields: Fields;
  /** The field that names the resource. */
  resourceField: keyof NoInfer<Fields> & string;
  resolve(given: z.output<z.ZodObject<Fields & typeof locationFields>>): Resolved<Config> | FieldError;
  /** Its `endpoint_url` may have a path. */
  allowsPath?: true;
  /** Further hosts that only the holder of an account can use. */
  otherHosts?: readonly RegExp[];
  buildCall(message: Message, config: Config): Call;
  causes?: Record<string, CauseText>;
}

export function awsKind<Fields extends z.ZodRawShape, Config extends Location>(
  aws: AwsService<Fields, Config>,
): DestinationKind<Config> {
  const hosts = [serviceHosts(aws.service), ...aws.otherHosts ?? []];
  const isServiceUrl = ({ hostname }: URL): boolean => hosts.some((host) => host.test(hostname));
  return {
    title: aws.title,
    otherTitle: aws.otherTitle,
    objectKey: aws.objectKey,
    configuration: {
      fields: z.object({
        ...aws.fields,
        ...locationFields,
        ...aws.allowsPath && { endpoint_url: endpointUrlWithPath },
      }),
      credentials: credentialFields,
      targetFields: [aws.resourceField, "endpoint_url"],
      resolve: (given) => credentialsFault(given) ?? aws.resolve(given as Parameters<typeof aws.resolve>[0]),
      isServiceUrl,
      attributes: aws.attributes,
      maxTypeChars: aws.maxTypeChars,
      bodyFault: aws.bodyFault,
    },
    async buildRequest(webhook, attempt) {
      const { config, credentials, signedAt } = attempt,
        call = aws.buildCall(messageOf(webhook, attempt, aws.attributes), config);
      const scope = { service: aws.service, region: config.region, origin: new URL(webhook.url).origin };
      const headers = await signedHeaders(call, scope, credentials!, signedAt);
      headers["user-agent"] = webhook.headers["user-agent"]!;
      return { ...webhook, ...call, headers, spellings: [], maxBodyBytes: MAX_RESPONSE_BYTES };
    },
    readResponse: responseReader(aws, isServiceUrl),
    causes: { ...AWS_CAUSES, ...serviceCauses(aws), ...aws.causes },
  };
}
