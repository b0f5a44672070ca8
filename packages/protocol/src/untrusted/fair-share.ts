// core: pure

/**
 * Keeps at most `limit` items, in their order. The last items of the users who have the most are dropped first, so that
 * one user cannot displace another from a bounded table.
 */
export function fairShare<Item>(
  items: readonly Item[],
  limit: number,
  userOf: (item: Item) => unknown,
): readonly Item[] {
  if (items.length <= limit) return items;
  const counts = new Map<unknown, number>();
  return items
    .map((item, index) => {
      const user = userOf(item);
      const turn = counts.get(user) ?? 0;
      counts.set(user, turn + 1);
      return { item, index, turn };
    })
    .sort((a, b) => a.turn - b.turn)
    .slice(0, limit)
    .sort((a, b) => a.index - b.index)
    .map(({ item }) => item);
}
