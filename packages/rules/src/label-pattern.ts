// core: pure
import { matchesGlob } from "@ringrift/protocol/internal";

const yamlNumber = /^(?:[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?|0o[0-7]+|0x[\da-fA-F]+)$/;

/** Whether one of the labels, written as `rack=r12`, matches the pattern. */
export function matchesLabel(pattern: string, labels: Readonly<Record<string, string>>): boolean {
  return Object.entries(labels).some(([name, value]) => matchesGlob(pattern, `${name}=${value}`));
}

/** Version 0.1.0 reported the YAML label `rack: 07` as `rack=7`, and existing rules and silences use that spelling. */
export function matchesConvertedLabel(pattern: string, labels: Readonly<Record<string, string>>): boolean {
  return Object.entries(labels).some(([name, value]) => matchesGlob(pattern, `${name}=${converted(value)}`));
}

function converted(value: string): string {
  if (yamlNumber.test(value)) return String(Number(value));
  return /^(?:True|TRUE|False|FALSE)$/.test(value) ? value.toLowerCase() : value;
}
