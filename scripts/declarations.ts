import { readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type ESTree, parseSync } from "rolldown/utils";
import type { WorkspacePackage } from "./workspace.ts";

/** A top-level name. A value and a type of the same name are one declaration. */
export interface Declaration {
  readonly name: string;
  readonly file: string;
  /** True for an interface, a type alias and a class. */
  readonly isType: boolean;
  /** The names in its type annotations, outside bodies, private members and members marked `@internal`. */
  readonly typeNames: readonly string[];
}

interface Source {
  readonly declarations: ReadonlyMap<string, Declaration>;
  /** Imported and re-exported names. */
  readonly links: ReadonlyMap<string, { readonly specifier: string; readonly name: string }>;
  readonly exported: readonly string[];
}

/** Follows names through the imports and re-exports of a workspace. */
export class Declarations {
  readonly #entryFiles: ReadonlyMap<string, string>;
  readonly #sources = new Map<string, Source>();

  constructor(workspace: readonly WorkspacePackage[]) {
    this.#entryFiles = new Map(
      workspace.flatMap(({ directory, manifest }) =>
        Object.entries(manifest.exports ?? {}).map(
          ([path, file]) => [manifest.name + path.slice(1), join(directory, String(file))] as const,
        ),
      ),
    );
  }

  /** The exports of an entry point, such as `@ringrift/scorer`. Null for a name of a third-party package. */
  exportsOf(entry: string): ReadonlyMap<string, Declaration | null> {
    const file = this.#entryFiles.get(entry);
    if (file === undefined) return new Map();
    return new Map(this.#read(file).exported.map((name) => [name, this.#find(file, name)]));
  }

  /** The workspace's declarations that a signature refers to. */
  referencesOf({ file, typeNames }: Declaration): readonly Declaration[] {
    return typeNames.flatMap((name) => this.#find(file, name) ?? []);
  }

  /** These declarations, and all that their signatures refer to, directly or indirectly. */
  reachableFrom(roots: readonly Declaration[]): ReadonlySet<Declaration> {
    const found = new Set(roots);
    for (const declaration of found)
      for (const reference of this.referencesOf(declaration)) found.add(reference);
    return found;
  }

  #find(file: string, name: string): Declaration | null {
    const { declarations, links } = this.#read(file);
    const link = links.get(name);
    if (link === undefined) return declarations.get(name) ?? null;
    const { specifier } = link;
    const target = specifier.startsWith(".")
      ? resolve(dirname(file), specifier)
      : this.#entryFiles.get(specifier);
    return target === undefined ? null : this.#find(target, link.name);
  }

  #read(file: string): Source {
    const source = this.#sources.get(file) ?? parseSource(file, readFileSync(file, "utf8"));
    this.#sources.set(file, source);
    return source;
  }
}

function parseSource(file: string, text: string): Source {
  const { program, module, comments } = parseSync(file, text);
  const exports = module.staticExports.flatMap(({ entries }) => entries);
  const links = new Map<string, { specifier: string; name: string }>();
  for (const { moduleRequest, entries } of module.staticImports)
    for (const { localName, importName } of entries)
      links.set(localName.value, { specifier: moduleRequest.value, name: importName.name ?? "" });
  for (const { moduleRequest, exportName, importName } of exports)
    if (moduleRequest !== null)
      links.set(exportName.name ?? "*", { specifier: moduleRequest.value, name: importName.name ?? "" });

  const internalStarts = new Set(
    comments
      .filter(({ value }) => value.includes("@internal"))
      .map(({ end }) => end + text.slice(end).search(/\S/)),
  );
  const exported = exports.map(({ exportName }) => exportName.name ?? "*");
  const declarations = new Map<string, Declaration>();
  for (const node of program.body.flatMap(declaredNodes)) {
    if (!("id" in node) || node.id?.type !== "Identifier") continue;
    const { name } = node.id;
    const earlier = declarations.get(name);
    declarations.set(name, {
      name,
      file,
      isType: earlier?.isType === true || typeKinds.has(node.type),
      typeNames: [...(earlier?.typeNames ?? []), ...typeNamesIn(node, internalStarts)],
    });
  }
  return { declarations, links, exported };
}

const typeKinds = new Set(["TSInterfaceDeclaration", "TSTypeAliasDeclaration", "ClassDeclaration"]);

function declaredNodes(statement: ESTree.Node): readonly ESTree.Node[] {
  const node = statement.type === "ExportNamedDeclaration" ? statement.declaration : statement;
  if (node === null) return [];
  return node.type === "VariableDeclaration" ? node.declarations : [node];
}

function typeNamesIn(node: ESTree.Node, internalStarts: ReadonlySet<number>): readonly string[] {
  const isPrivate =
    ("key" in node && node.key.type === "PrivateIdentifier") ||
    ("accessibility" in node && node.accessibility === "private");
  if (isPrivate || node.type === "BlockStatement" || internalStarts.has(node.start)) return [];
  const target = referenceOf(node);
  const children: readonly ESTree.Node[] = Object.values(node)
    .flat()
    .filter((value) => typeof value?.type === "string");
  return [
    ...(target?.type === "Identifier" ? [target.name] : []),
    ...children.flatMap((child) => typeNamesIn(child, internalStarts)),
  ];
}

function referenceOf(node: ESTree.Node): ESTree.Node | null {
  switch (node.type) {
    case "TSTypeReference":
      return node.typeName;
    case "TSTypeQuery":
      return node.exprName;
    case "TSInterfaceHeritage":
    case "TSClassImplements":
      return node.expression;
    case "ClassDeclaration":
      return node.superClass;
    default:
      return null;
  }
}
