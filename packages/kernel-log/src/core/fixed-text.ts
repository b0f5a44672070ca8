/** One part of a shape: an escape, a class, a repetition, or any other character. */
const part = /\\(?:x\w\w|u\w{4}|[pPk][{<][^}>]*.|\d+|.)|\[(?:\\.|[^\]\\])*\]|\{[\d,]+\}|./g;
const plain = /^(?:[^\\[.^$()|?*+{]|\\[^\w])$/;

/** The longest text that every message of a shape has, in lower case; empty where there is none. */
export function fixedText({ source }: RegExp): string {
  const texts = [""];
  let depth = 0;
  for (const [token] of source.matchAll(part)) {
    if (token === "(") depth += 1;
    if (token === ")") depth -= 1;
    if (depth > 0) continue;
    if (token === "|") return "";
    const last = texts.pop() ?? "";
    if (plain.test(token)) texts.push(last + token.slice(-1));
    else texts.push(/^[?*{]/.test(token) ? last.slice(0, -1) : last, "");
  }
  return texts.reduce((a, b) => (b.length > a.length ? b : a)).toLowerCase();
}
