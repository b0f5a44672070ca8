// core: pure

/** What to do about servers that refuse the one that says it. */
export function refusedServerAdvice(names: readonly string[]): string {
  return `Restart ${names.join(" and ")} with the new server list. If the lists already match, compare the cluster key and cluster ID.`;
}
