/** Values as lines of text between two processes. Unlike JSON it keeps bytes, bigints, maps and -0. */
import { Buffer } from "node:buffer";
import { Deserializer, Serializer } from "node:v8";

export function toLine(value: unknown): string {
  const serializer = new Serializer();
  serializer.writeHeader();
  serializer.writeValue(value);
  return serializer.releaseBuffer().toString("base64");
}

export function fromLine(line: string) {
  const deserializer = new Deserializer(Buffer.from(line, "base64"));
  deserializer.readHeader();
  return deserializer.readValue();
}
