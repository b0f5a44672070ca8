// core: pure

/**
 * Maps a scheduler's node names to node IDs, ignoring letter case and a domain that only one side has. An
 * ambiguous name matches nothing, because a wrong match could get a healthy node drained, or a dead one forgotten.
 */
export function matchNodes(names: Iterable<string>, ids: Iterable<string>): ReadonlyMap<string, string> {
  const matches = new Map<string, string>();
  const freeNames = new Set(names);
  const freeIds = new Set(ids);
  for (const keyOf of [(name: string) => name, (name: string) => name.toLowerCase(), hostOf]) {
    const idsByKey = Map.groupBy(freeIds, keyOf);
    for (const [key, [name, otherName]] of Map.groupBy(freeNames, keyOf)) {
      const [id, otherId] = idsByKey.get(key) ?? [];
      if (name === undefined || id === undefined || otherName !== undefined || otherId !== undefined)
        continue;
      // The same host name in two domains.
      if (name.toLowerCase() !== key.toLowerCase() && id.toLowerCase() !== key) continue;
      matches.set(name, id);
      freeNames.delete(name);
      freeIds.delete(id);
    }
  }
  return matches;
}

function hostOf(name: string): string {
  return name.toLowerCase().replace(/\..*/, "");
}
