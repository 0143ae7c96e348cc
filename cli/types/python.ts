/** Event types as a Python module (3.9 and later), for who sends events and who receives them. */
import { docText, pythonOf } from "../../lib/json_schema/python.ts";
import { namer } from "../../lib/namer.ts";
import { withDoubles } from "../files/exact_numbers.ts";
import type { Definitions } from "./definition.ts";
import { identifierOf, inNamingOrder } from "./names.ts";

/** @param decimals whether numbers with a fraction are `Decimal`, not `float` */
export function pythonModule(types: Definitions, decimals: boolean): string {
  const imported = ["Any", "Dict", "List", "Literal", "NoReturn", "Optional", "TypedDict", "Union"];
  const nameFor = namer(["False", "None", "True", "Decimal", "EventType", "WebhookEvent", ...imported]);
  const events: string[] = [];
  const ordered = inNamingOrder(types);
  const classes = ordered.map(([type, { schema, description }]) => {
    const wish = identifierOf(type),
      data = pythonOf(withDoubles(schema), wish, nameFor, decimals, description);
    const event = nameFor(`${wish}Event`);
    events.push(event);
    return `${data.definitions}class ${event}(TypedDict):
    """${docText(description) || `An event of the type ${type}.`}"""

    id: str
    type: Literal["${type}"]
    api_version: str
    occurred_at: str
    tenant_id: str
    identity_id: Optional[str]
    sequence: Optional[int]
    data: ${data.type}


`;
  });
  const names = ordered.map(([type]) => `    "${type}",\n`).join("");
  const members = events.map((event) => `    ${event},\n`).join("");
  const parts = classes.join("");
  const used = imported.filter((name) => new RegExp(`\\b${name}\\b`).test(`${parts} Literal Union`));
  return `"""Event types. Made by \`pmail types generate\`: change the schemas, not this file."""

${decimals ? "from decimal import Decimal\n" : ""}from typing import ${used.join(", ")}


${parts}EventType = Literal[
${names}]

# The body of a webhook. Its \`type\` tells what \`data\` is.
WebhookEvent = Union[
${members}]
`;
}
