// core: pure

// Created lazily: it loads megabytes of locale data, and an agent rarely compares names.
let collator: Intl.Collator | undefined;

/** Natural sort order: "gpu-10" follows "gpu-9". */
export function naturalOrder(a: string, b: string): number {
  collator ??= new Intl.Collator("en", { numeric: true });
  return collator.compare(a, b);
}
