/**
 * Finds one cycle for each import that closes one in a depth-first search. Without those imports, no cycle remains.
 *
 * @param imports The files that each file imports.
 * @returns the files of each cycle in import order, with the first repeated at the end
 */
export function importCycles(
  imports: ReadonlyMap<string, readonly string[]>,
): readonly (readonly string[])[] {
  const visited = new Set<string>();
  const visit = (file: string, importers: readonly string[]): string[][] => {
    const chain = [...importers, file];
    if (importers.includes(file)) return [chain.slice(chain.indexOf(file))];
    if (visited.has(file)) return [];
    visited.add(file);
    return (imports.get(file) ?? []).flatMap((target) => visit(target, chain));
  };
  return [...imports.keys()].flatMap((file) => visit(file, []));
}
