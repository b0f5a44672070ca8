import type { CatalogedReading } from "@ringrift/protocol/internal";
import type { Check } from "../../packages/probe-kit/src/check.ts";
import { customReadings } from "../../packages/probes/src/custom/plugin-output.ts";
import { textfileReadings } from "../../packages/probes/src/custom/textfiles.ts";
import type { GeneratedPage } from "../generated-page.ts";

type WithReadings = Pick<Check<never>, "name" | "readings">;

/** A reading that several checks bring stands under the first of them. */
function ownReadings({ readings }: WithReadings, earlier: readonly WithReadings[]): CatalogedReading[] {
  return readings.filter((one) => !earlier.some((check) => check.readings.includes(one)));
}

/** Servers need the readings for the help of their metrics and to check rules, and may not load `probes`. */
export function readingsOfChecks(checks: readonly WithReadings[]): GeneratedPage {
  const line = ({ name, labels, meaning }: CatalogedReading): string =>
    `    ${JSON.stringify({ name, labels, meaning })},\n`;
  const groups = [
    ...checks.map((check, at) => ({ name: check.name, readings: ownReadings(check, checks.slice(0, at)) })),
    { name: "textfiles", readings: textfileReadings },
    { name: "custom", readings: customReadings },
  ]
    .filter(({ readings }) => readings.length > 0)
    .map(({ name, readings }) => `  "${name}": [\n${readings.map(line).join("")}  ],\n`);
  return {
    path: "packages/protocol/src/faults/readings-of-checks.ts",
    text: `// Change the check definition, then: npx --yes pnpm@12 run docs
// biome-ignore format: one reading a line
export const readingsOfChecks = {
${groups.join("")}};
`,
  };
}
