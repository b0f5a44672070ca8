import { DatabaseSync } from "node:sqlite";
import { setTimeout as sleep } from "node:timers/promises";
import { createSqliteStore, type NodeSeriesName } from "@ringrift/history";

/** A node that trains. Each value goes up to twice as high. */
const busy: Readonly<Record<NodeSeriesName, number>> = {
  takesWork: 0.5,
  gpuUse: 0.5,
  gpuTemperature: 45,
  gpuPower: 2800,
  cpuUse: 0.3,
  memoryUse: 0.4,
  diskRate: 1e9,
  networkRate: 200e9,
};

/**
 * Writes 7 days of minutes and 30 days of hours. The store writes the last whole hour; the others are copies, since ten million rows
 * would take it too long.
 */
export async function writeMonth(path: string, nodes: readonly string[]): Promise<void> {
  const hour = Math.floor(Date.now() / 3_600_000) - 1;
  const samplePath = `${path}.sample`;
  for (let minute = 0; minute <= 60; minute += 1) {
    const store = createSqliteStore({ path: samplePath, onProblem: (problem) => console.error(problem) });
    const lists = Object.entries(busy).map(([name, low]) => [
      name,
      Float32Array.from(nodes, () => low * (1 + Math.random())),
    ]);
    const time = (hour * 60 + minute) * 60;
    store.addMinute({ time, cluster: { score: 90 }, nodes, nodeValues: Object.fromEntries(lists) });
    // The first minute of the next hour makes the store average this one.
    if (minute === 60) await sleep(5000);
    await store.close();
  }
  const database = new DatabaseSync(path);
  database.prepare("attach ? as sample").run(samplePath);
  for (const { sql } of database.prepare("select sql from sample.sqlite_master where sql is not null").all())
    database.exec(String(sql));
  database.exec("pragma user_version = 1");
  database.close();
  copySample(samplePath, path);
}

/** Fills the tables of the file at `path` with copies of the sample of `writeMonth`, in the order of time. */
function copySample(samplePath: string, path: string): void {
  const database = new DatabaseSync(path);
  database.exec("pragma journal_mode = off; pragma synchronous = off");
  database.prepare("attach ? as sample").run(samplePath);
  const hour = Number(database.prepare("select hour from sample.averagedHour").get()?.hour);
  const copy = (table: string, key: "minute" | "hour", days: number): void => {
    const columns = database.prepare("select name from pragma_table_info(?, 'main')").all(table);
    const perHour = key === "minute" ? 60 : 1;
    const list = columns.map(({ name }) => (name === key ? `${key} - ?` : name)).join(", ");
    const insert = database.prepare(
      `insert into main.${table} select ${list} from sample.${table} where ${key} < ${(hour + 1) * perHour}`,
    );
    database.exec(`delete from main.${table}`);
    for (let ago = days * 24 - 1; ago >= 0; ago -= 1) insert.run(ago * perHour);
  };
  database.exec(`begin; delete from main.event; delete from main.start; delete from main.word;
    insert into main.word select * from sample.word`);
  copy("clusterMinute", "minute", 7);
  copy("nodeMinute", "minute", 7);
  copy("averagedHour", "hour", 30);
  copy("nodeHour", "hour", 30);
  database.exec("commit");
  database.close();
}
