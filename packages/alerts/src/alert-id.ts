// core: pure

/** Letters and digits that nobody takes for one another: without 0 and o, 1, i and l, 5 and s, 2 and z, u and v. */
const alphabet = "346789abcdefghjkmnpqrtwxy";
const length = 10;

/**
 * The id of one occurrence of an alert, which people read to one another and type.
 *
 * @param seed Differs between two occurrences of the same fault, as the time does.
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

/** FNV-1a with 32 bits, stirred once more at the end so that similar texts get ids that differ in each place. */
function hash(text: string, basis: number): number {
  let state = basis;
  for (let index = 0; index < text.length; index += 1)
    state = Math.imul(state ^ text.charCodeAt(index), 0x01000193);
  state = Math.imul(state ^ (state >>> 15), 0x2c1b3c6d);
  return (state ^ (state >>> 13)) >>> 0;
}
