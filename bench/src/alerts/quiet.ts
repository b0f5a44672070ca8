import { runHalfHour } from "@ringrift/e2e/quiet/half-hour";
import type { Heard } from "@ringrift/e2e/quiet/real-faults";
import { type Figure, median } from "../figure.ts";
import { countsOf, explain } from "./heard.ts";

/** Time for each ordinary trouble once, and for each of the three ways to lose a GPU. */
const usualMinutes = 3.75;

/** What people hear without a fault, and how soon of a real one. Each thing that should not be is printed with its cause. */
export async function run({ minutes = usualMinutes }: { readonly minutes?: number }): Promise<Figure[]> {
  const note = `${minutes} minutes of 3 servers and 4 nodes`;
  console.error(`  ${note}`);
  const halfHour = await runHalfHour(minutes);
  explain(halfHour);
  const alerts = halfHour.faults
    .filter(({ name }) => name.startsWith("8 GPUs"))
    .map(({ alerts: count = 0 }) => count);
  return [
    ...countsOf("quiet_minutes", halfHour, note),
    ...figureOf("quiet_alerts_of_8_lost_gpus", "alerts", alerts),
    ...figureOf("lost_gpu_with_xid_79_message_seconds", "s", secondsOf(halfHour, /Xid 79/)),
    ...figureOf("lost_gpu_without_xid_message_seconds", "s", secondsOf(halfHour, /without an Xid/)),
  ];
}

function secondsOf({ faults }: Heard, name: RegExp): readonly number[] {
  return faults.flatMap((fault) =>
    name.test(fault.name) && fault.toldAt != null ? [fault.toldAt - fault.from] : [],
  );
}

/** Nothing where a short run had no such fault. */
function figureOf(name: string, unit: string, runs: readonly number[]): Figure[] {
  return runs.length === 0 ? [] : [{ name, unit, value: median(runs), runs }];
}
