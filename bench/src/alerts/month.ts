import { runMonth } from "@ringrift/e2e/quiet/month";
import type { Figure } from "../figure.ts";
import { countsOf, explain } from "./heard.ts";

const seed = 1;

/** A month in virtual time: what people hear without a fault, and whether only nodes with a lost GPU are drained. */
export async function run(): Promise<Figure[]> {
  const month = await runMonth({ seed });
  const { faults, undrained, drainedWell } = month;
  explain(month);
  for (const text of [...undrained, ...drainedWell]) console.error(`    ${text}`);
  const lost = faults.filter(({ name }) => name.includes("GPU")).length;
  return [
    ...countsOf("quiet_month", month, `30 days of 1,000 nodes, seed ${seed}`),
    {
      name: "month_nodes_with_a_lost_gpu_not_drained",
      unit: "nodes",
      value: undrained.length,
      note: `of ${lost}`,
    },
    { name: "month_healthy_nodes_drained", unit: "nodes", value: drainedWell.length },
  ];
}
