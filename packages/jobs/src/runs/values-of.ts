// core: pure

/** The values that are neither null nor undefined. `flatMap` is ten times slower, and this runs for every rank. */
export function valuesOf<Item, Value>(
  items: readonly Item[],
  select: (item: Item) => Value | null | undefined,
): Value[] {
  const values: Value[] = [];
  for (const item of items) {
    const value = select(item);
    if (value != null) values.push(value);
  }
  return values;
}
