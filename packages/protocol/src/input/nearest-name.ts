const maxInputLength = 200;

/** The known name that is closest to a mistyped one, or null if none is close. */
export function nearestName(typed: string, known: readonly string[]): string | null {
  if (typed.length > maxInputLength) return null;
  let best: string | null = null;
  // With 2 edits in 3 letters, almost any name would match.
  const maxDistance = typed.length <= 3 ? 1 : Math.max(2, Math.floor(typed.length / 3));
  let bestDistance = maxDistance + 1;
  for (const name of known) {
    const distance = distanceOf(typed.toLowerCase(), name.toLowerCase());
    if (distance < bestDistance) {
      best = name;
      bestDistance = distance;
    }
  }
  return best;
}

/** A prefix counts as a single edit. */
function distanceOf(typed: string, name: string): number {
  return typed.length >= 3 && name.startsWith(typed) ? 1 : editDistance(typed, name);
}

function editDistance(left: string, right: string): number {
  let row = Array.from({ length: right.length + 1 }, (_, index) => index);
  for (let i = 1; i <= left.length; i += 1) {
    const next = [i];
    for (let j = 1; j <= right.length; j += 1) {
      const change = left[i - 1] === right[j - 1] ? 0 : 1;
      next.push(Math.min((next[j - 1] ?? 0) + 1, (row[j] ?? 0) + 1, (row[j - 1] ?? 0) + change));
    }
    row = next;
  }
  return row[right.length] ?? 0;
}

/** Lists the valid names for an error message: "available: a, b". */
export function definedNames(names: Iterable<string>): string {
  const known = [...names].slice(0, 20);
  return known.length === 0 ? "none are defined" : `available: ${known.join(", ")}`;
}
