/**
 * Lint rule: code above the host runs on every runtime. It names `Deno` nowhere, not even as a type, starts no
 * `Worker`, reads no global `process`, and imports only those of Node's modules that have no effects.
 */
import { pathOf } from "./project_path.ts";

const ABOVE_THE_HOST = /^(actors|routes|lib|migrations|service)\//;
const RUNTIME_MODULES = /^(node:|cloudflare:|(npm:)?undici\b)/;
const PURE_MODULES = /^node:(buffer|crypto|events|path|util|zlib)$/;
/** V8's serializer is the stored format of rows, whichever runtime reads them. */
const STORED_FORMAT = { file: "lib/store/drivers/v8_values.ts", module: "node:v8" };
/** `globalThis["Deno"]`, `Symbol.for("Deno.customInspect")` */
const DENO_AS_TEXT = /^Deno(\.\w|$)/;

export const runtime: Deno.lint.Rule = {
  create(context) {
    const path = pathOf(context.filename);
    if (!ABOVE_THE_HOST.test(path)) return {};
    const refuse = (node: Deno.lint.Node, what: string): void =>
      context.report({
        node,
        message: `${what} belongs to a runtime, and is used outside runtimes/`,
        hint: "Take it as a capability of the host (service/host.ts).",
      });
    const checkImport = ({ source }: { source: Deno.lint.Node | null }): void => {
      if (source?.type !== "Literal" || typeof source.value !== "string") return;
      if (!RUNTIME_MODULES.test(source.value) || PURE_MODULES.test(source.value)) return;
      if (path !== STORED_FORMAT.file || source.value !== STORED_FORMAT.module) refuse(source, source.value);
    };
    return {
      Identifier(node) {
        if (node.name === "Deno" || node.name === "Worker") refuse(node, node.name);
      },
      Literal(node) {
        if (typeof node.value === "string" && DENO_AS_TEXT.test(node.value)) refuse(node, node.value);
      },
      TemplateElement(node) {
        if (node.cooked === "Deno") refuse(node, node.cooked);
      },
      MemberExpression({ object }) {
        if (object.type === "Identifier" && object.name === "process") refuse(object, object.name);
      },
      ImportDeclaration: checkImport,
      ImportExpression: checkImport,
      ExportNamedDeclaration: checkImport,
      ExportAllDeclaration: checkImport,
    };
  },
};
