import { jobKinds } from "@ringrift/protocol/internal";
import { dayOf, daySeconds, type Period } from "../ledger/periods.ts";
import { blocksOf, chunksOf, type Scope, sumScope } from "../store/scan.ts";
import { rowsSql } from "../store/sums.ts";
import type { Reader } from "../store/usage-store.ts";

/** The rows of a job, an array task or a whole array. Only an array's scope has no `keys`. */
export async function jobScope(reader: Reader, period: Period, name: string): Promise<Scope> {
  const jobs = { ...period, section: "job" } as const;
  const task = /^(?:slurm:)?(\d+_\d+)$/.exec(name)?.[1];
  if (task !== undefined) {
    for await (const { key } of matches(reader, { ...jobs, where: hasArrayId(`${task}"`) }))
      return { ...jobs, keys: [key] };
    return { ...jobs, keys: [] };
  }
  const single = { ...jobs, keys: [name, ...jobKinds.map((kind) => `${kind}:${name}`)] };
  if (!/^\d+$/.test(name)) return single;
  // Slurm gives an array's ID to one of its tasks, so another job with that ID saves the search.
  const where = hasArrayId(`${name}_`);
  const own = { ...jobs, keys: [`slurm:${name}`], group: `${where} > 0` };
  const kinds = (await sumScope(reader, own)).map(({ key }) => key);
  if (kinds.join() === "0") return single;
  const found: Period[] = [];
  for await (const day of matches(reader, { ...jobs, where })) found.push(day);
  if (found.length === 0) return single;
  return {
    ...jobs,
    where,
    from: Math.max(period.from, Math.min(...found.map(({ from }) => from))),
    to: Math.min(period.to, Math.max(...found.map(({ to }) => to))),
  };
}

/** Quotes inside a job's name are escaped, so only the field itself matches. */
function hasArrayId(prefix: string): string {
  return `instr(label, '"arrayId":"${prefix}')`;
}

/** One matching row for each day or hour that has any, newest first. */
async function* matches(reader: Reader, scope: Scope): AsyncGenerator<Period & { readonly key: string }> {
  for (const chunk of chunksOf(await reader(), scope).reverse()) {
    const snapshot = await reader();
    const { sql, values } = rowsSql({ ...scope, blocks: blocksOf(snapshot, chunk) });
    const [{ block = [], key = [] } = {}] = await snapshot.run([
      { sql: `select block, key from ${sql} group by block order by block desc`, values },
    ]);
    for (const [index, id] of block.entries())
      yield { key: String(key[index]), from: dayOf(Number(id)), to: dayOf(Number(id)) + daySeconds };
  }
}
