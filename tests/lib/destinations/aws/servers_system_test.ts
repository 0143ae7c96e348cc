import { startService } from "../../../e2e/process/support/process.ts";
import { checkAwsKinds } from "./scenario.ts";
import { HAS_AWS_SERVERS } from "./servers.ts";

Deno.test(
  "moto and MinIO take the deliveries, and boto3 reads them back",
  { ignore: !HAS_AWS_SERVERS },
  (t) => checkAwsKinds(t, startService),
);
