// core: pure

/** Recomputes the value only when an argument changes. */
export function memoize<Value, A = void, B = void>(compute: (a: A, b: B) => Value): (a: A, b: B) => Value {
  let last: { readonly a: A; readonly b: B; readonly value: Value } | undefined;
  return (a, b) => {
    if (last === undefined || last.a !== a || last.b !== b) last = { a, b, value: compute(a, b) };
    return last.value;
  };
}
