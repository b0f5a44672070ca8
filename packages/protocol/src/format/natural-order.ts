// core: pure

// Made at the first use: it loads megabytes of locale data, and an agent rarely has two names to compare.
let collator: Intl.Collator | undefined;

/** Compares names as people do: "gpu-10" comes after "gpu-9". */
export function naturalOrder(a: string, b: string): number {
  collator ??= new Intl.Collator("en", { numeric: true });
  return collator.compare(a, b);
}
