// core: pure

/**
 * Negative if `a` is older. Orders driver and kernel versions (`5.14.0-427.13.1.el9_4`), dates, and hexadecimal
 * VBIOS versions (`96.00.CF.00.01`).
 */
export function byVersion(a: string, b: string): number {
  const [first, second] = [partsOf(a), partsOf(b)];
  for (const [index, part] of first.entries()) {
    const other = second[index] ?? "";
    if (part === other) continue;
    // An update of `553.el8` is `553.5.1.el8`.
    return (
      Number(isWord(other)) - Number(isWord(part)) || part.length - other.length || (part < other ? -1 : 1)
    );
  }
  return first.length - second.length;
}

function isWord(part: string): boolean {
  return !/^[\da-f]+$/.test(part);
}

function partsOf(version: string): string[] {
  return (version.toLowerCase().match(/[\da-z]+/g) ?? []).map((part) => part.replace(/^0+(?=.)/, ""));
}
