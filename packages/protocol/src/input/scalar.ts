// core: pure

/** Parses a decimal number. Unlike `Number()`, it returns null for "", "0x10" and "Infinity". */
export function readNumber(text: string): number | null {
  return /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(text.trim()) ? Number(text) : null;
}

/** Parses true/false, yes/no or on/off in any letter case; null for anything else. */
export function readBoolean(text: string): boolean | null {
  if (/^(true|yes|on)$/i.test(text.trim())) return true;
  return /^(false|no|off)$/i.test(text.trim()) ? false : null;
}

/** The choice that the text spells in any letter case; null if there is none. */
export function readChoice<Choice extends string>(text: string, choices: readonly Choice[]): Choice | null {
  return choices.find((choice) => choice.toLowerCase() === text.toLowerCase()) ?? null;
}
