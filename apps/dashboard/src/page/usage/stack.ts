// core: pure
import { usageOrder } from "@ringrift/presentation/internal";
import type { Usage, UsageAmounts, UsageClass } from "@ringrift/protocol/internal";

export interface Step {
  readonly from: number;
  /** The last step ends with the records. */
  readonly to: number;
  /** Null if nothing was recorded. */
  readonly hours: UsageAmounts["hours"] | null;
}

/** Every step of the period, including those without records. */
export function stepsOf({
  from,
  to,
  stepSeconds,
  series,
}: Pick<Usage, "from" | "to" | "stepSeconds" | "series">): readonly Step[] {
  const recorded = new Map(series.map(({ at, hours }) => [at, hours]));
  const start = from - (from % stepSeconds);
  return Array.from({ length: Math.ceil((to - start) / stepSeconds) }, (_, index) => {
    const at = start + index * stepSeconds;
    return { from: Math.max(from, at), to: Math.min(to, at + stepSeconds), hours: recorded.get(at) ?? null };
  });
}

/** Unlike GPU-hours, the average does not drop in an unfinished step. */
export function averageGpus({ from, to, hours }: Step, classes: readonly UsageClass[] = usageOrder): number {
  return (classes.reduce((sum, name) => sum + (hours?.[name] ?? 0), 0) * 3600) / (to - from);
}

/** Round GPU counts from 0 to the highest stack. */
export function gpuTicks(steps: readonly Step[]): readonly number[] {
  // Rounding errors must not add a tick.
  const highest = Math.max(1, ...steps.map((step) => averageGpus(step) * 0.999));
  const power = 10 ** Math.max(0, Math.floor(Math.log10(highest / 5)));
  const interval = power * ([1, 2, 5].find((factor) => factor * power * 5 >= highest) ?? 10);
  return Array.from({ length: Math.ceil(highest / interval) + 1 }, (_, index) => index * interval);
}

/** The CSS clip path of one class, on an axis that ends at `top` GPUs. */
export function layerPath(steps: readonly Step[], name: UsageClass, top: number): string {
  const edge = (layers: number): readonly string[] =>
    steps.flatMap((step, index) => {
      const y = 100 - (100 * averageGpus(step, usageOrder.slice(0, layers))) / top;
      return [index, index + 1].map((x) => `${+((100 * x) / steps.length).toFixed(3)}% ${+y.toFixed(3)}%`);
    });
  const below = usageOrder.indexOf(name);
  return `polygon(${[...edge(below + 1), ...edge(below).toReversed()].join(",")})`;
}

/** Up to 8 labels at round UTC times, with the index of the step that begins there. */
export function timeTicks(
  steps: readonly Step[],
  stepSeconds: number,
): readonly (readonly [index: number, label: string])[] {
  const hours = (steps.length * stepSeconds) / 3600;
  const interval = [1, 2, 4, 6, 12, 24, 48, 120, 168, 336].find((each) => each * 8 >= hours);
  return steps.flatMap(({ from }, index) => {
    const date = new Date(from * 1000);
    const [, day, month, year, time = ""] = date.toUTCString().split(" ");
    if (interval === undefined)
      return day === "01" && date.getUTCMonth() % 2 === 0 ? [[index, `${month} ${year}`] as const] : [];
    if (interval > 1 && from % (interval * 3600) !== 0) return [];
    return [[index, from % 86_400 === 0 ? `${Number(day)} ${month}` : time.slice(0, 5)] as const];
  });
}
