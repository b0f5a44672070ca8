import { type Usage, usageClasses, usageSchema } from "@ringrift/protocol/internal";
import type { Member } from "./cluster.ts";
import { waitFor } from "./program.ts";

export async function readUsage(server: Member, query = ""): Promise<Usage> {
  return usageSchema.parse(await (await fetch(`${server.url}/v1/usage?${query}`)).json());
}

/** The number of GPUs by row and class during the ledger's next interval. Omits zeros. */
export async function nextInterval(
  server: Member,
  by: string,
): Promise<Record<string, Record<string, number>>> {
  const newerThan = (to: number): Promise<Usage> =>
    waitFor("new usage data", async () => {
      const usage = await readUsage(server, `by=${by}`);
      return usage.total !== null && usage.to > to ? usage : null;
    });
  const before = await newerThan(0);
  const after = await newerThan(before.to);
  const rows: Record<string, Record<string, number>> = {};
  for (const { name, job, hours } of after.rows) {
    const earlier = before.rows.find((row) => row.name === name && row.job?.id === job?.id)?.hours;
    const key = job?.name ?? name;
    for (const kind of usageClasses) {
      const gpus = Math.round(((hours[kind] - (earlier?.[kind] ?? 0)) * 3600) / (after.to - before.to));
      if (gpus !== 0) rows[key] = { ...rows[key], [kind]: gpus };
    }
  }
  return rows;
}
