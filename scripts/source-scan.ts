import { type ESTree, parseSync, Visitor } from "rolldown/utils";

/** One import or re-export of a module, as written in the source. */
interface ImportSite {
  readonly specifier: string;
  readonly line: number;
  /** True when the whole import is erased. `import { type A }` still loads its module. */
  readonly typeOnly: boolean;
}

/** The imports and syntax tree of a source file. */
export interface ScannedSource {
  readonly source: string;
  readonly program: ESTree.Program;
  readonly imports: readonly ImportSite[];
  readonly syntaxErrors: readonly { readonly line: number; readonly message: string }[];
}

/** Parses TypeScript, or TSX if `path` has that extension. Imports with computed specifiers are omitted. */
export function scanSource(path: string, source: string): ScannedSource {
  const { program, errors } = parseSync(path, source, { preserveParens: false });
  const imports: ImportSite[] = [];
  const add = (node: ESTree.Node | null | undefined, typeOnly: boolean): void => {
    if (node == null) return;
    const specifier = constantString(node);
    if (specifier !== null) imports.push({ specifier, line: lineAt(source, node.start), typeOnly });
  };
  new Visitor({
    ImportDeclaration: (node) => add(node.source, node.importKind === "type"),
    ExportNamedDeclaration: (node) => add(node.source, node.exportKind === "type"),
    ExportAllDeclaration: (node) => add(node.source, node.exportKind === "type"),
    ImportExpression: (node) => add(node.source, false),
    TSImportType: (node) => add(node.source, true),
    CallExpression({ callee, arguments: [first] }) {
      if (callee.type === "Identifier" && callee.name === "require") add(first, false);
    },
  }).visit(program);
  const syntaxErrors = errors.map(({ labels, message }) => ({
    line: lineAt(source, labels[0]?.start ?? 0),
    message,
  }));
  return { source, program, imports, syntaxErrors };
}

/** The value of a string literal or a template without substitutions, or null for any other node. */
export function constantString(node: ESTree.Node): string | null {
  if (node.type === "TemplateLiteral" && node.expressions.length === 0)
    return node.quasis[0]?.value.cooked ?? null;
  return node.type === "Literal" && typeof node.value === "string" ? node.value : null;
}

/** The line (from 1) of an offset. */
export function lineAt(text: string, offset: number): number {
  return text.slice(0, offset).split("\n").length;
}
