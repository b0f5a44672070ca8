// core: pure

/** What to do about servers that refuse the one that says it. */
export function refusedServerAdvice(names: readonly string[]): string {
  return `Start ${names.join(" and ")} again with the new list of servers. If the lists are the same, compare the key and the cluster's name.`;
}
