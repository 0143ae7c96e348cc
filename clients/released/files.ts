/** The clients' packages of every release, by version and file name. Written by `deno task release`. */
import file0 from "./0.12.0/pylota-0.12.0.tgz" with { type: "bytes" };
import file1 from "./0.12.0/pylota-0.12.0-py3-none-any.whl" with { type: "bytes" };
import file2 from "./0.12.0/pylota-cli-0.12.0.tgz" with { type: "bytes" };
import file3 from "./0.11.0/pylota-0.11.0.tgz" with { type: "bytes" };
import file4 from "./0.11.0/pylota-0.11.0-py3-none-any.whl" with { type: "bytes" };
import file5 from "./0.11.0/pylota-cli-0.11.0.tgz" with { type: "bytes" };
import file6 from "./0.10.0/pylota-0.10.0.tgz" with { type: "bytes" };
import file7 from "./0.10.0/pylota-0.10.0-py3-none-any.whl" with { type: "bytes" };
import file8 from "./0.10.0/pylota-cli-0.10.0.tgz" with { type: "bytes" };
import file9 from "./0.9.0/pylota-0.9.0.tgz" with { type: "bytes" };
import file10 from "./0.9.0/pylota-0.9.0-py3-none-any.whl" with { type: "bytes" };
import file11 from "./0.9.0/pylota-cli-0.9.0.tgz" with { type: "bytes" };
import file12 from "./0.8.0/pylota-0.8.0.tgz" with { type: "bytes" };
import file13 from "./0.8.0/pylota-0.8.0-py3-none-any.whl" with { type: "bytes" };
import file14 from "./0.8.0/pylota-cli-0.8.0.tgz" with { type: "bytes" };
import file15 from "./0.7.0/pylota-0.7.0.tgz" with { type: "bytes" };
import file16 from "./0.7.0/pylota-0.7.0-py3-none-any.whl" with { type: "bytes" };
import file17 from "./0.7.0/pylota-cli-0.7.0.tgz" with { type: "bytes" };
import file18 from "./0.6.0/pylota-0.6.0.tgz" with { type: "bytes" };
import file19 from "./0.6.0/pylota-0.6.0-py3-none-any.whl" with { type: "bytes" };
import file20 from "./0.6.0/pylota-cli-0.6.0.tgz" with { type: "bytes" };
import file21 from "./0.5.0/pylota-0.5.0.tgz" with { type: "bytes" };
import file22 from "./0.5.0/pylota-0.5.0-py3-none-any.whl" with { type: "bytes" };
import file23 from "./0.5.0/pylota-cli-0.5.0.tgz" with { type: "bytes" };
import file24 from "./0.4.0/pylota-0.4.0.tgz" with { type: "bytes" };
import file25 from "./0.4.0/pylota-0.4.0-py3-none-any.whl" with { type: "bytes" };
import file26 from "./0.4.0/pylota-cli-0.4.0.tgz" with { type: "bytes" };

export const RELEASED: Readonly<Record<string, Record<string, Uint8Array<ArrayBuffer>>>> = {
  "0.12.0": {
    "pylota-0.12.0.tgz": file0,
    "pylota-0.12.0-py3-none-any.whl": file1,
    "pylota-cli-0.12.0.tgz": file2,
  },
  "0.11.0": {
    "pylota-0.11.0.tgz": file3,
    "pylota-0.11.0-py3-none-any.whl": file4,
    "pylota-cli-0.11.0.tgz": file5,
  },
  "0.10.0": {
    "pylota-0.10.0.tgz": file6,
    "pylota-0.10.0-py3-none-any.whl": file7,
    "pylota-cli-0.10.0.tgz": file8,
  },
  "0.9.0": {
    "pylota-0.9.0.tgz": file9,
    "pylota-0.9.0-py3-none-any.whl": file10,
    "pylota-cli-0.9.0.tgz": file11,
  },
  "0.8.0": {
    "pylota-0.8.0.tgz": file12,
    "pylota-0.8.0-py3-none-any.whl": file13,
    "pylota-cli-0.8.0.tgz": file14,
  },
  "0.7.0": {
    "pylota-0.7.0.tgz": file15,
    "pylota-0.7.0-py3-none-any.whl": file16,
    "pylota-cli-0.7.0.tgz": file17,
  },
  "0.6.0": {
    "pylota-0.6.0.tgz": file18,
    "pylota-0.6.0-py3-none-any.whl": file19,
    "pylota-cli-0.6.0.tgz": file20,
  },
  "0.5.0": {
    "pylota-0.5.0.tgz": file21,
    "pylota-0.5.0-py3-none-any.whl": file22,
    "pylota-cli-0.5.0.tgz": file23,
  },
  "0.4.0": {
    "pylota-0.4.0.tgz": file24,
    "pylota-0.4.0-py3-none-any.whl": file25,
    "pylota-cli-0.4.0.tgz": file26,
  },
};
