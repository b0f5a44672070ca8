// core: pure

/** Omits easily confused characters: 0 and o, 1, i and l, 5 and s, 2 and z, u and v. */
const alphabet = "346789abcdefghjkmnpqrtwxy";
const length = 10;

/**
 * The ID of one occurrence of an alert. Operators read it aloud and type it.
 *
 * @param seed Distinguishes occurrences of the same fault, such as the time.
 */
export function createAlertId(
  identity: string,
  seed: number,
  isTaken: (id: string) => boolean = () => false,
): string {
  for (let attempt = 0; ; attempt += 1) {
    const text = `${identity} ${seed} ${attempt}`;
    const id = digits(hash(text, 0x811c9dc5)) + digits(hash(`${text}+`, 0x1b873593));
    if (!isTaken(id)) return id;
  }
}

function digits(value: number): string {
  let rest = value;
  let text = "";
  while (text.length < length / 2) {
    text += alphabet[rest % alphabet.length];
    rest = Math.floor(rest / alphabet.length);
  }
  return text;
}

/** 32-bit FNV-1a with a final mixing step, so that similar inputs give IDs that differ in every position. */
function hash(text: string, basis: number): number {
  let state = basis;
  for (let index = 0; index < text.length; index += 1)
    state = Math.imul(state ^ text.charCodeAt(index), 0x01000193);
  state = Math.imul(state ^ (state >>> 15), 0x2c1b3c6d);
  return (state ^ (state >>> 13)) >>> 0;
}
