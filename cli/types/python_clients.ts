/**
 * Subclasses of the Python clients that send only the given event types. Python's types cannot look up a field by a
 * literal, as `Pylota<EventData>` does in TypeScript, so `send` gets one overload for each type.
 */
import type { TypeNames } from "../../lib/json_schema/types/names.ts";
import { PythonTypes, SENDABLE } from "../../lib/json_schema/types/python.ts";
import { unionLines, unionOf } from "../../lib/json_schema/types/python_syntax.ts";
import { shapesOf } from "../../lib/json_schema/types/shape.ts";
import type { Namer } from "../../lib/text/namer.ts";
import { withDoubles } from "../files/exact_numbers.ts";
import { formName } from "./names.ts";
import type { NamedType } from "./python_names.ts";

/** The Python types of one way to call `send`. */
interface Signature {
  type: string;
  data: string;
  versions?: string;
}

/** A subclass of `pylota.EventOptions` could not narrow its `versions`. */
const OTHER_OPTIONS = `    tenant: Optional[inputs.Id]
    owner: Optional[inputs.Id]
    event_id: Optional[inputs.Id]
    channels: Optional[inputs.Items[inputs.Id]]
    headers: Optional[Mapping[Any, inputs.Text]]
    priority: Optional[inputs.Text]`;

/** @param parsed the names that the schemas' parts have for receivers */
export function typedClients(
  events: readonly NamedType[],
  parsed: TypeNames,
  nameFor: Namer,
): string {
  const sendable = new PythonTypes(nameFor, SENDABLE, parsed), newEvent = nameFor("NewEvent");
  const signatures: (Signature & { name: string; options?: string })[] = [
    ...events.map(({ type, schema }) => ({
      name: nameFor(`New${schema.name}Event`),
      type: `Literal["${type}"]`,
      data: unionOf([...sendable.add(schema), "inputs.Model"]),
    })),
    // A type checker does not know an enum member's value.
    { name: nameFor("_NewEnumEvent"), type: "inputs.Enum", data: "Any" },
  ];
  // They are named last, so that they take no other type's name.
  const versionTypes = events.map(({ schema: { name }, forms }, i) => {
    if (forms === undefined) return "";
    const entries = Array.from(forms, ([version, schema = true]) => {
      const form = sendable.add({ ...shapesOf(withDoubles(schema)), name: formName(name, version) });
      return `    ${JSON.stringify(version)}: ${unionOf([...form, "inputs.Model"])},\n`;
    });
    const versions = nameFor(`${name}PayloadVersions`), options = nameFor(`_${name}Options`);
    Object.assign(signatures[i]!, { versions, options });
    return `${versions} = TypedDict("${versions}", {\n${entries.join("")}}, total=False)\n\n
class ${options}(TypedDict, total=False):\n${OTHER_OPTIONS}\n    versions: Optional[${versions}]\n\n\n`;
  });
  const batchItems = signatures.map(({ name, type, data, options = "pylota.EventOptions" }) =>
    `class ${name}(${options}):\n    type: ${type}\n    data: ${data}\n\n\n`
  );
  return `${sendable.takeDefinitions()}${
    [...versionTypes, ...batchItems].join("")
  }# An event for \`send_batch\`.
${newEvent} = ${unionLines(signatures.map(({ name }) => name))}

_id = Optional[inputs.Id]


${clientOf("Pylota", "def", signatures, newEvent)}

${clientOf("AsyncPylota", "async def", signatures, newEvent)}`;
}

function clientOf(name: string, def: string, signatures: readonly Signature[], newEvent: string): string {
  // The methods accept less than those that they override, which is their purpose. The comment has no error
  // code, because newer versions of mypy also report a long list of overloads, with a code that older ones lack.
  const narrower = "  # type: ignore";
  const overloads = signatures.map(({ type, data, versions = "Mapping[Any, Any]" }, i) =>
    `        @overload${i === 0 ? narrower : ""}
        ${def} send(
            self, tenant: _id, type: ${type}, data: ${data},
            owner: _id = None, event_id: _id = None,
            *, channels: Optional[inputs.Items[inputs.Id]] = None, idempotency_key: _id = None,
            headers: Optional[Mapping[Any, inputs.Text]] = None, versions: Optional[${versions}] = None,
            priority: Optional[inputs.Text] = None,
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

        ${def} send_batch(self, events: Iterable[Union[${newEvent}, inputs.Model]]) -> List[pylota.Accepted]:${narrower}
            raise NotImplementedError
`;
}
