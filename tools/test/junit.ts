/** JUnit reports: reads those of `deno test` and of `node:test`, and writes one in Deno's form. */
import { DomUtils, parseDocument } from "htmlparser2";

export interface TestCase {
  /** Empty in a report of Node. */
  file: string;
  /** `test`, or `test > step`. */
  name: string;
  isStep: boolean;
  result: "passed" | "failed" | "ignored";
  seconds?: number;
  /** Why it failed, if the report says so. */
  message?: string;
}

type Element = ReturnType<typeof DomUtils.getElementsByTagName>[number];

const elementsOf = (report: string, tag: string): Element[] =>
  DomUtils.getElementsByTagName(tag, parseDocument(report, { xmlMode: true }));

function outcomeOf({ children, attribs }: Element): Pick<TestCase, "result" | "seconds" | "message"> {
  const seconds = Number(attribs.time ?? 0);
  const failures = DomUtils.getElementsByTagName((tag) => /^(failure|error)$/.test(tag), children);
  if (failures.length > 0) {
    return { result: "failed", seconds, message: DomUtils.textContent(failures).trim() };
  }
  return {
    result: DomUtils.getElementsByTagName("skipped", children, false).length > 0 ? "ignored" : "passed",
    seconds,
  };
}

/** Deno lists steps beside their tests. */
export function parseDenoReport(report: string): TestCase[] {
  const elements = elementsOf(report, "testcase");
  const names = new Set(elements.map(({ attribs }) => attribs.name));
  return elements.map((element) => {
    const { name = "", classname = "" } = element.attribs;
    const isStep = name.includes(" > ") && names.has(name.slice(0, name.lastIndexOf(" > ")));
    return { file: classname.replace(/^\.\//, ""), name, isStep, ...outcomeOf(element) };
  });
}

/** Node reports a test with subtests as a suite. */
export function parseNodeReport(report: string): TestCase[] {
  const casesIn = (parent: Element, prefix: string): TestCase[] =>
    DomUtils.getElementsByTagName((tag) => /^test(suite|case)$/.test(tag), parent.children, false).flatMap(
      (element) => {
        const name = prefix + element.attribs.name;
        const own = { file: "", name, isStep: prefix !== "", ...outcomeOf(element) };
        return [own, ...casesIn(element, `${name} > `)];
      },
    );
  return elementsOf(report, "testsuites").flatMap((root) => casesIn(root, ""));
}

export function formatReport(cases: readonly TestCase[]): string {
  const escape = (text: string) => text.replace(/[<>&"]/g, (sign) => `&#${sign.charCodeAt(0)};`);
  const lines = cases.map(({ file, name, result, seconds = 0, message = "" }) => {
    const content =
      { passed: "", failed: `<failure>${escape(message)}</failure>`, ignored: "<skipped/>" }[result];
    return `<testcase classname="${escape(file)}" name="${
      escape(name)
    }" time="${seconds}">${content}</testcase>\n`;
  });
  return `<testsuites><testsuite name="node">\n${lines.join("")}</testsuite></testsuites>\n`;
}
