/**
 * Lint rules for `routes/`:
 *
 * - `store`: a route builds no key, reads no row and commits nothing itself. It calls the actor that owns the rows.
 * - `needs`: only the server and the console take all services. A route and its helpers state what they use.
 */
import { pathOf } from "./project_path.ts";

const CALLS_ACTORS = /^routes\//;
const STATES_NEEDS = /^routes\/(?!console\/|server\/)[^/]+\//;
/** The modules whose functions read, list or write under any key. */
const STORE_ACCESS = /\/lib\/store\/(kv|key|(\w+\/)?(change|committer))\.ts$/;

/** The name of `x`, and the last name of `a.b.x`. */
function lastName(node: Deno.lint.Node): string | null {
  if (node.type === "Identifier") return node.name;
  return node.type === "MemberExpression" ? lastName(node.property) : null;
}

export const store: Deno.lint.Rule = {
  create(context) {
    if (!CALLS_ACTORS.test(pathOf(context.filename))) return {};
    const refuse = (node: Deno.lint.Node, what: string): void =>
      context.report({
        node,
        message: `A route uses ${what}`,
        hint: "Call a function of the actor that owns the rows. For a paged list, it returns a Listing.",
      });
    return {
      ImportDeclaration({ importKind, source: { value: from }, specifiers }) {
        if (importKind === "type" || !from.includes("/lib/store/")) return;
        for (const specifier of specifiers) {
          if (specifier.type !== "ImportSpecifier") refuse(specifier, "a whole module of the store");
          else if (specifier.importKind !== "type") {
            const name = lastName(specifier.imported) ?? "";
            if (STORE_ACCESS.test(from) || /Keys$|^listRows$/.test(name)) refuse(specifier, name);
          }
        }
      },
      MemberExpression(node) {
        const name = lastName(node.object);
        if (name === "kv" || name === "committer" || name === "tx") refuse(node, `a member of ${name}`);
      },
    };
  },
};

export const needs: Deno.lint.Rule = {
  create(context) {
    if (!STATES_NEEDS.test(pathOf(context.filename))) return {};
    return {
      ImportSpecifier(node) {
        if (lastName(node.imported) !== "Services") return;
        context.report({
          node,
          message: "A route takes all services",
          hint: 'State what it needs: an actor\'s type of dependencies, or Uses<"now" | "storage">.',
        });
      },
    };
  },
};
