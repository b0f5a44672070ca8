// core: pure

/** A response whose top-level lists may be produced while it is encoded. */
export type Lazy<Body> =
  | Body
  | {
      [Name in keyof Body]: Body[Name] extends readonly (infer Item)[] ? Iterable<Item> : Body[Name];
    };

/** Encoding more items at once is faster, and delays other work for longer. */
const itemsPerPart = 16;

function isLongList(value: unknown): value is Iterable<unknown> {
  return Array.isArray(value) ? value.length > itemsPerPart : value instanceof Iterator;
}

/** The parts of `JSON.stringify(body)`, with iterators as arrays. Null if the body has no long list. */
export function jsonParts(body: unknown): Iterable<string> | null {
  const fields = Array.isArray(body)
    ? []
    : Object.entries(body ?? {}).filter(([, value]) => value !== undefined);
  return fields.some(([, value]) => isLongList(value)) ? objectParts(fields) : null;
}

function* objectParts(fields: readonly [string, unknown][]): Generator<string> {
  for (const [index, [name, value]] of fields.entries()) {
    yield `${index === 0 ? "{" : ","}${JSON.stringify(name)}:`;
    if (isLongList(value)) yield* listParts(value);
    else yield JSON.stringify(value);
  }
  yield "}";
}

function* listParts(items: Iterable<unknown>): Generator<string> {
  let [batch, separator] = [[] as unknown[], ""];
  const flush = (): string => {
    const text = batch.length === 0 ? "" : separator + JSON.stringify(batch).slice(1, -1);
    [batch, separator] = [[], ","];
    return text;
  };
  yield "[";
  for (const item of items) yield batch.push(item) < itemsPerPart ? "" : flush();
  yield `${flush()}]`;
}
