/**
 * Subclasses of the Python clients that send only the given event types. Python's types cannot look up a field by a
 * literal, as `Pylota<EventData>` does in TypeScript, so `send` gets one overload for each type.
 */
import type { NamedShapes, TypeNames } from "../../lib/json_schema/types/names.ts";
import { PythonTypes, SENDABLE } from "../../lib/json_schema/types/python.ts";
import { unionLines, unionOf } from "../../lib/json_schema/types/python_syntax.ts";
import type { Namer } from "../../lib/text/namer.ts";

/** The Python types of one way to call `send`. */
interface Signature {
  type: string;
  data: string;
}

/** @param parsed the names that the schemas' parts have for receivers */
export function typedClients(
  events: readonly { type: string; schema: NamedShapes }[],
  parsed: TypeNames,
  nameFor: Namer,
): string {
  const sendable = new PythonTypes(nameFor, SENDABLE, parsed), newEvent = nameFor("NewEvent");
  const signatures = [
    ...events.map(({ type, schema }) => ({
      name: nameFor(`New${schema.name}Event`),
      type: `Literal["${type}"]`,
      data: unionOf([...sendable.add(schema), "inputs.Model"]),
    })),
    // A type checker does not know an enum member's value.
    { name: nameFor("_NewEnumEvent"), type: "inputs.Enum", data: "Any" },
  ];
  const batchItems = signatures.map(({ name, type, data }) =>
    `class ${name}(pylota.EventOptions):\n    type: ${type}\n    data: ${data}\n\n\n`
  );
  return `${sendable.takeDefinitions()}${batchItems.join("")}# An event for \`send_batch\`.
${newEvent} = ${unionLines(signatures.map(({ name }) => name))}

_id = Optional[inputs.Id]


${clientOf("Pylota", "def", signatures, newEvent)}

${clientOf("AsyncPylota", "async def", signatures, newEvent)}`;
}

function clientOf(name: string, def: string, signatures: readonly Signature[], newEvent: string): string {
  // The methods accept less than those that they override, which is their purpose. The comment has no error
  // code, because newer versions of mypy also report a long list of overloads, with a code that older ones lack.
  const narrower = "  # type: ignore";
  const overloads = signatures.map(({ type, data }, i) =>
    `        @overload${i === 0 ? narrower : ""}
        ${def} send(
            self, tenant: _id, type: ${type}, data: ${data},
            owner: _id = None, event_id: _id = None,
            *, channels: Optional[inputs.Items[inputs.Id]] = None, idempotency_key: _id = None,
        ) -> pylota.Accepted: ...
`
  );
  return `class ${name}(pylota.${name}):
    """For a type checker, this client sends only the event types of this module."""

    if TYPE_CHECKING:
${
    overloads.join("")
  }        ${def} send(self, *args: Any, **kwargs: Any) -> Any:  # pyright: ignore[reportIncompatibleMethodOverride]
            raise NotImplementedError

        ${def} send_batch(self, events: Iterable[Union[${newEvent}, inputs.Model]]) -> List[pylota.BatchResult]:${narrower}
            raise NotImplementedError
`;
}
