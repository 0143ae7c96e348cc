/**
 * `node compare_types.mjs MODE RELEASED.ts CURRENT.ts …` compares each pair of modules field by field, and prints a
 * `Comparison`. Assignability alone would miss a removed optional field. The mode `additive` allows what an API may
 * always gain, and `exact` does not: a value of an enumeration, a method, a field of a result.
 */
import process from "node:process";
import ts from "typescript-api";

const { SymbolFlags: S, TypeFlags: T } = ts, [mode, ...files] = process.argv.slice(2);
const program = ts.createProgram(files, { strict: true, module: ts.ModuleKind.NodeNext, types: [] });
const checker = program.getTypeChecker(), compared = new Map();

const isOptional = (symbol) => (symbol.flags & S.Optional) !== 0;
const isObject = (type) => type.isIntersection() ? type.types.some(isObject) : (type.flags & T.Object) !== 0;

/** The breaks of the candidate that fits best. The search starts at `first`, and ends at a perfect fit. */
function fewest(candidates, first, breaksOf) {
  let best;
  for (let i = 0; i < candidates.length && best?.length !== 0; i++) {
    const breaks = breaksOf(candidates[(first + i) % candidates.length]);
    if (best === undefined || breaks.length < best.length) best = breaks;
  }
  return best;
}

/** What two types such as `Array<A>` and `Array<B>` have in common. Undefined for the module's own types. */
function builtInOf(type) {
  if (checker.isTupleType(type)) return type.target;
  const file = type.symbol?.flags & S.Interface && type.symbol.declarations[0].getSourceFile();
  return file && program.isSourceFileDefaultLibrary(file) ? type.symbol : undefined;
}

/** The members of a union. A type's parameter stands for its default, and a function's for its constraint. */
function membersOf(type) {
  if (type.isUnion()) return type.types.flatMap(membersOf);
  // No value is both an object and a primitive.
  if (isObject(type) && type.types?.some(({ flags }) => flags & (T.Void | T.String))) return [];
  const hasDefault = type.isTypeParameter() && !ts.isFunctionLike(type.symbol.declarations[0].parent);
  const concrete = (hasDefault && type.getDefault()) || checker.getBaseConstraintOfType(type);
  if (concrete !== undefined && concrete !== type) return membersOf(concrete);
  return [type.flags & T.Instantiable ? checker.getUnknownType() : type];
}

/** @param use what the program does with a value: it may `read` it, `pass` it to the library, or `construct` it */
function compare(released, current, use, path) {
  const [sources, targets] = (use === "read" ? [current, released] : [released, current]).map(membersOf);
  return sources.filter((source) => !targets.includes(source)).flatMap((source, i) => {
    const objects = targets.filter((target) => isObject(target) && builtInOf(source) === builtInOf(target));
    if (isObject(source) && objects.length > 0) {
      return fewest(objects, i, (target) => {
        const pair = use === "read" ? [target, source] : [source, target],
          key = `${source.id} ${target.id} ${use}`;
        // A type that contains itself finds the empty list.
        if (!compared.has(key)) compared.set(key, []).set(key, compareObjects(...pair, use, path));
        return compared.get(key);
      });
    }
    const mayGrow = mode === "additive" && use === "read" && source.isStringLiteral();
    if (
      targets.some((target) =>
        (mayGrow && target.isStringLiteral()) || checker.isTypeAssignableTo(source, target)
      )
    ) return [];
    return [`${path} ${use === "read" ? "may now be" : "no longer accepts"} ${checker.typeToString(source)}`];
  });
}

const compareSymbols = (released, current, use, path) =>
  current === undefined
    ? [`${path} is gone`]
    : compare(checker.getTypeOfSymbol(released), checker.getTypeOfSymbol(current), use, path);

function compareObjects(released, current, use, path) {
  if (builtInOf(released) !== undefined) {
    const [before, after] = [released, current].map((type) => checker.getTypeArguments(type));
    return released.target?.typeParameters?.flatMap((_, i) => compare(before[i], after[i], use, path)) ?? [];
  }
  const breaks = [], added = new Map(current.getProperties().map((field) => [field.name, field]));
  for (const before of released.getProperties()) {
    const after = added.get(before.name), at = `${path}.${before.name}`;
    added.delete(before.name);
    if (use !== "read" && after && isOptional(before) && !isOptional(after)) {
      breaks.push(`${at} is now required`);
    }
    breaks.push(...compareSymbols(before, after, use, at));
  }
  for (const [name, field] of added) {
    if (mode === "exact" || (use === "pass" && !isOptional(field))) breaks.push(`${path}.${name} is new`);
  }
  const [before, after] = [released, current].map((type) => type.getStringIndexType());
  if (before) breaks.push(...after ? compare(before, after, use, `${path}[]`) : [`${path}[] is gone`]);
  for (const kind of use === "construct" ? [] : [ts.SignatureKind.Call, ts.SignatureKind.Construct]) {
    for (const before of checker.getSignaturesOfType(released, kind)) {
      const overloads = checker.getSignaturesOfType(current, kind);
      breaks.push(
        ...fewest(overloads, 0, (after) => compareCalls(before, after, use, path)) ?? [`${path}() is gone`],
      );
    }
  }
  return [...new Set(breaks)];
}

/** The program passes the arguments of a function that it reads, and reads those of a callback that it passes. */
function compareCalls(released, current, use, path) {
  const breaks = released.parameters.flatMap((before, i) =>
    compareSymbols(before, current.parameters[i], use === "read" ? "pass" : "read", `${path}(${before.name})`)
  );
  if (use === "read" && current.minArgumentCount > released.minArgumentCount) {
    breaks.push(`${path}() needs more arguments`);
  }
  if (released.getReturnType().flags & T.Void) return breaks;
  return [...breaks, ...compare(released.getReturnType(), current.getReturnType(), use, `${path}()`)];
}

function exportsOf(file) {
  const symbols = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)));
  return new Map(symbols.map((one) => [one.name, one.flags & S.Alias ? checker.getAliasedSymbol(one) : one]));
}

const exports = [], breaks = [];
for (let i = 0; i < files.length; i += 2) {
  const current = exportsOf(files[i + 1]);
  for (const [name, before] of exportsOf(files[i])) {
    const after = current.get(name), type = checker.getDeclaredTypeOfSymbol(before);
    const typeArguments = before.declarations[0].typeParameters?.filter((one) => !one.default).length ?? 0;
    // The derived program passes `never` for each type argument, and a mapped type of `never` is no object.
    const isExtensible = isObject(type) && !(typeArguments > 0 && type.objectFlags & ts.ObjectFlags.Mapped);
    const kind = before.flags & S.Value ? "value" : isExtensible ? "object" : "alias";
    exports.push({ pair: i / 2, name, kind, typeArguments });
    if (after === undefined || kind === "value") breaks.push(...compareSymbols(before, after, "read", name));
    else {
      breaks.push(
        ...["read", "construct"].flatMap((use) =>
          compare(type, checker.getDeclaredTypeOfSymbol(after), use, name)
        ),
      );
    }
  }
}
console.log(JSON.stringify({ exports, breaks: [...new Set(breaks)] }));
