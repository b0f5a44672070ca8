// core: pure

/** Computes a value once for each object, which must never change. */
export function cachedByIdentity<From extends object, To>(compute: (from: From) => To): (from: From) => To {
  const cache = new WeakMap<From, To>();
  return (from) => {
    const known = cache.get(from);
    if (known !== undefined) return known;
    const value = compute(from);
    cache.set(from, value);
    return value;
  };
}
