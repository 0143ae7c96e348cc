import process from "node:process";

export function required(name: string): string {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set. README.md says where it comes from.`);
  return value;
}
