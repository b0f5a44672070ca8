import { type ESTree, Visitor } from "rolldown/utils";
import { constantString, lineAt, type ScannedSource } from "./source-scan.ts";

interface Impurity {
  readonly line: number;
  readonly what: string;
}

/** The forbidden globals, by their alternative. `name.*` stands for every property. */
const alternatives: Readonly<Record<string, readonly string[]>> = {
  "take `now` as an argument": ["Date.now", "new Date", "Date()", "performance.*"],
  "take a random source as an argument": ["Math.random", "crypto.randomUUID", "crypto.getRandomValues"],
  "return an effect and let the shell keep the timer": [
    "setTimeout",
    "setInterval",
    "setImmediate",
    "queueMicrotask",
  ],
  "take the value as an argument": ["process.*"],
  "return an effect and let the shell do it": ["fetch()", "console.*"],
};
const forbidden: ReadonlyMap<string, string> = new Map(
  Object.entries(alternatives).flatMap(([instead, names]) => names.map((name) => [name, instead] as const)),
);

/** Finds I/O, clocks and randomness. Scopes are not tracked, so a variable that shadows a global is also reported. */
export function impurities({ source, program, imports }: ScannedSource): readonly Impurity[] {
  const found: Impurity[] = imports
    .filter(({ specifier, typeOnly }) => !typeOnly && specifier.startsWith("node:"))
    .map(({ specifier, line }) => ({ line, what: `"${specifier}" is I/O: it belongs in a shell` }));
  const check = (node: ESTree.Node, name: string): void => {
    const instead = forbidden.get(name);
    if (instead !== undefined)
      found.push({ line: lineAt(source, node.start), what: `${name} is not pure: ${instead}` });
  };
  const checkProperty = (object: ESTree.Node, key: ESTree.Node, isComputed: boolean): void => {
    check(object, propertyPath(object, key, isComputed));
    check(object, `${pathOf(object)}.*`);
  };
  // Parents are visited first, and mark the identifiers that do not read a variable.
  const labels = new Set<ESTree.Node>();
  const markKey = (node: { readonly key: ESTree.Node; readonly computed: boolean }): void => {
    if (!node.computed) labels.add(node.key);
  };
  new Visitor({
    Property: markKey,
    PropertyDefinition: markKey,
    MethodDefinition: markKey,
    TSPropertySignature: markKey,
    TSMethodSignature: markKey,
    TSTypeQuery: ({ exprName }) => void labels.add(exprName),
    MemberExpression({ object, property, computed }) {
      markKey({ key: property, computed });
      checkProperty(object, property, computed);
    },
    VariableDeclarator({ id, init }) {
      if (id.type !== "ObjectPattern" || init === null) return;
      for (const item of id.properties)
        if (item.type === "Property") checkProperty(init, item.key, item.computed);
    },
    Identifier(node) {
      if (!labels.has(node)) check(node, node.name);
    },
    CallExpression: (node) => check(node, `${pathOf(node.callee)}()`),
    NewExpression(node) {
      if (node.arguments.length === 0) check(node, `new ${pathOf(node.callee)}`);
    },
  }).visit(program);
  return found;
}

/** The dotted name of an expression, such as `Date.now`, with `?` for each part that is not a name. */
function pathOf(node: ESTree.Node): string {
  if (node.type === "MemberExpression") return propertyPath(node.object, node.property, node.computed);
  return node.type === "Identifier" ? node.name : "?";
}

function propertyPath(object: ESTree.Node, key: ESTree.Node, isComputed: boolean): string {
  const owner = pathOf(object);
  const name = constantString(key) ?? (isComputed ? "?" : pathOf(key));
  return owner === "globalThis" ? name : `${owner}.${name}`;
}
