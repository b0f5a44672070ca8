import type { Setting } from "./setting.ts";

export const services = ["health-server", "node-agent"] as const;
export const everywhere = ["health-server", "node-agent", "cli"] as const;

/** `NODE_ID` is `nodeId`. */
type KeyOf<Variable extends string> = Variable extends `${infer First}_${infer Rest}`
  ? `${Lowercase<First>}${Capitalize<KeyOf<Rest>>}`
  : Lowercase<Variable>;

type PropertyOf<Variable extends string, Given> = Given extends {
  readonly property: infer Name extends string;
}
  ? Name
  : KeyOf<Variable>;

type Declared = Omit<Setting, "key" | "env" | "flag" | "property"> &
  Partial<Pick<Setting, "flag" | "property">>;

/** @param variable Without `RINGRIFT_`. */
export function setting<const Variable extends string, const Given extends Declared>(
  variable: Variable,
  given: Given,
): Setting & Given & { readonly property: PropertyOf<Variable, Given> } {
  const words = variable.toLowerCase();
  const key = words.replace(/_([a-z0-9])/g, (_, letter: string) => letter.toUpperCase());
  const property = (given.property ?? key) as PropertyOf<Variable, Given>;
  return { key, env: `RINGRIFT_${variable}`, flag: words.replaceAll("_", "-"), ...given, property };
}
