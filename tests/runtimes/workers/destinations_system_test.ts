/** The AWS destinations in the real workerd. */
import { checkAwsKinds } from "../../lib/destinations/aws/scenario.ts";
import { HAS_AWS_SERVERS } from "../../lib/destinations/aws/servers.ts";
import { startOnWorkers } from "./support/service.ts";

Deno.test(
  "workers: moto and MinIO take the deliveries",
  { ignore: !HAS_AWS_SERVERS },
  (t) => checkAwsKinds(t, startOnWorkers, false),
);
