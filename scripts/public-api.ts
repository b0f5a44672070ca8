import { globSync, readFileSync } from "node:fs";
import { join, sep } from "node:path";
import { type Declaration, Declarations } from "./declarations.ts";
import { publicNames, workspacePackages } from "./workspace.ts";

/** A name on which an entry point and the documentation disagree. */
export interface ApiProblem {
  readonly entry: string;
  readonly name: string;
  readonly problem: "undocumented" | "not exported";
}

/**
 * Compares the public entry points with the documentation. They export the documented names and the types in their
 * signatures. They may also export the types that those refer to, and nothing else.
 */
export function checkPublicApi(root: string): readonly ApiProblem[] {
  const workspace = workspacePackages(root);
  const declarations = new Declarations(workspace);
  const read = (pattern: string): string =>
    globSync(join(root, pattern))
      .map((path) => readFileSync(path, "utf8"))
      .join("\n");
  const examples = read("{docs/**/*.md,{packages,apps}/*/README.md,examples/*.ts}");
  const entries = workspace
    .filter(({ manifest }) => manifest.private !== true)
    .flatMap(({ folder, directory, manifest }) => {
      const readme = read(`${folder}/README.md`);
      return publicNames(manifest)
        .filter((entry) => !/\/(?:internal|test-kit)\b/.test(entry))
        .map((entry) => {
          const exports = declarations.exportsOf(entry);
          const listed = entry === manifest.name ? namesInApiTable(readme) : [];
          const mentioned = namesInCodeSpans(readme).filter((name) => exports.has(name));
          const documented = new Set([...importedNames(examples, entry), ...listed, ...mentioned]);
          const roots = [...documented].flatMap((name) => exports.get(name) ?? []);
          return { entry, directory, exports, documented, roots };
        });
    });

  const exported = new Set(entries.flatMap(({ exports }) => [...exports.values()]));
  const reachable = declarations.reachableFrom(entries.flatMap(({ roots }) => roots));
  return entries.flatMap(({ entry, directory, exports, documented, roots }): ApiProblem[] => {
    const missingTypes = [...new Set(roots.flatMap((root) => declarations.referencesOf(root)))].filter(
      (type) => type.isType && !exported.has(type),
    );
    const missing = [...documented].filter((name) => !exports.has(name));
    // Another package's type is re-exported only for this package's own signatures.
    const reachableHere = declarations.reachableFrom(roots);
    const isSignatureType = (type: Declaration | null): boolean =>
      type?.isType === true && (type.file.startsWith(directory + sep) ? reachable : reachableHere).has(type);
    return [
      ...[...missing, ...missingTypes.map(({ name }) => name)].map(
        (name): ApiProblem => ({ entry, name, problem: "not exported" }),
      ),
      ...[...exports]
        .filter(([name, declaration]) => !documented.has(name) && !isSignatureType(declaration))
        .map(([name]): ApiProblem => ({ entry, name, problem: "undocumented" })),
    ];
  });
}

function importedNames(text: string, entry: string): readonly string[] {
  return [...text.matchAll(/import (?:type )?\{([^}]*)\} from "([^"]+)"/g)]
    .filter(([, , specifier]) => specifier === entry)
    .flatMap(([, names = ""]) => names.split(",").flatMap((name) => /(?:type )?(\w+)/.exec(name)?.[1] ?? []));
}

/** The first column of the table under the heading "API". */
function namesInApiTable(readme: string): readonly string[] {
  const section = readme.split(/^## /m).find((text) => text.startsWith("API\n")) ?? "";
  return (section.match(/^\|[^|]*/gm) ?? []).flatMap(namesInCodeSpans);
}

function namesInCodeSpans(markdown: string): readonly string[] {
  const spans = markdown.replace(/```.*?```/gs, "").match(/`[^`]+`/g) ?? [];
  return spans.flatMap((span) => /^`(?:new )?(\w+)(?:\(.*\))?`$/.exec(span)?.[1] ?? []);
}
