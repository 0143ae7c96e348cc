/**
 * One route as a section of Markdown. Its fields come from the full document, because the document for generators
 * leaves out what OpenAPI 3.0 cannot express, such as the variants of `auth`. Pure.
 */
import { hasClientMethod } from "../../../clients/names.ts";
import { isWebhookApi } from "../../api/openapi/for_generators.ts";
import { operationNames } from "../../api/openapi/names.ts";
import { examplesOf, methodOf, type Operation } from "./examples.ts";
import { titleOf } from "./parts.ts";
import type { Schema } from "./schema.ts";
import { parameterTable, table } from "./tables.ts";

// deno-lint-ignore no-explicit-any
type Json = any;

export function operationText(operation: Operation): string {
  const { method, path, spec } = operation;
  const title = titleOf(operation);
  const body: Schema | undefined = spec.requestBody?.content?.["application/json"]?.schema;
  const raw = Object.keys(spec.requestBody?.content ?? {}).filter((type) => type !== "application/json");
  const parts = [
    `## ${title === null ? "" : `${title}: `}${method} ${path}`,
    spec.summary,
    factsOf(operation),
    examplesOf(operation),
  ];
  // The overview describes the only header.
  for (const place of ["Path", "Query"]) {
    const parameters = spec.parameters.filter((parameter: Json) => parameter.in === place.toLowerCase());
    if (parameters.length > 0) parts.push(`**${place}**`, parameterTable(parameters));
  }
  if (body !== undefined) parts.push("**Body**", table(body));
  if (raw.length > 0) parts.push(`Or a body of type ${raw.map((type) => `\`${type}\``).join(", ")}.`);
  return [...parts, ...successTexts(spec)].join("\n\n") + "\n";
}

/** Each success with its body: the usual one, which the summary describes, and then the others with their cause. */
function successTexts(spec: Json): string[] {
  const isOther = ([, { description }]: [string, Json]): number => Number(description !== spec.summary);
  const successes = Object.entries<Json>(spec.responses).filter(([status]) => status.startsWith("2"));
  return successes.sort((a, b) => isOther(a) - isOther(b)).flatMap(
    ([status, { description, content }], i) => {
      const body: Schema | undefined = content?.["application/json"]?.schema;
      const cause = i === 0 ? [] : [description];
      if (body === undefined) {
        return [`Returns ${status}${status === "204" ? " without a body" : ""}.`, ...cause];
      }
      return [`<details>\n<summary>Response ${status}</summary>`, ...cause, table(body), "</details>"];
    },
  );
}

/** The route's permission, and its names in the clients. */
function factsOf(operation: Operation): string {
  const permission: string | undefined = operation.spec["x-permission"];
  const facts = [permission === undefined ? "No authentication required." : `Requires \`${permission}\`.`];
  if (hasClientMethod(operation)) facts.push(`Client method: \`${methodOf(operation)}\`.`);
  if (isWebhookApi(operation)) facts.push(`In generated clients: \`${operationNames(operation).id}\`.`);
  return facts.join(" ");
}
