import { HealthThresholds, type ThresholdName, type ThresholdValues, thresholds } from "./thresholds.ts";

// The page reads this package too, without the types of Node.
declare const process: { readonly env: Record<string, string | undefined>; emitWarning(text: string): void };

let current: ThresholdValues | null = null;

/**
 * The thresholds of this process, for what is given none of its own. Those of `setProcessThresholds`; without a call of it, those
 * of the `RINGRIFT_*` variables, with the default for each that is not set.
 */
export function processThresholds(): ThresholdValues {
  current ??= thresholdsFrom(process.env, (problem) => process.emitWarning(problem));
  return current;
}

/** A program sets its configured thresholds once, before it starts anything. */
export function setProcessThresholds(values: ThresholdValues): void {
  current = values;
}

/** The thresholds that an environment sets. A value that is not accepted is reported, and the default stays. */
export function thresholdsFrom(
  env: Readonly<Record<string, string | undefined>>,
  onProblem: (problem: string) => void,
): ThresholdValues {
  const values: Record<ThresholdName, number> = { ...HealthThresholds };
  for (const name of Object.keys(thresholds) as ThresholdName[]) {
    const { env: variable, min, max, default: standard } = thresholds[name];
    const text = env[variable]?.trim() ?? "";
    if (text === "") continue;
    const value = Number(text);
    if (value >= min && value <= max) values[name] = value;
    else
      onProblem(
        `${variable} is "${text}"; expected a number from ${min} to ${max}. Using the default, ${standard}.`,
      );
  }
  return values;
}
