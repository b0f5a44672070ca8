import { parseArgs } from "node:util";
import { catalog } from "./catalog.ts";
import { jsonLine, table } from "./figure.ts";
import { installPeers } from "./peers/install.ts";
import {
  installCommand,
  isInstalled,
  otherPrograms,
  type ProgramName,
  putPeersOnPath,
} from "./peers/programs.ts";

const benchmarks = Object.fromEntries(Object.values(catalog).flatMap((group) => Object.entries(group)));
const listing = Object.entries(catalog).flatMap(([subject, group]) => [
  `\n${subject}:`,
  ...Object.entries(group).map(
    ([name, { minutes, measures }]) => `  ${name.padEnd(24)}${minutes} min  ${measures}`,
  ),
]);
const names = Object.keys(benchmarks);
const usage = `Usage: pnpm bench [NAME...] [--minutes N]
       pnpm bench --install-peers

Run the named benchmarks (default: all). Prints a table, then one JSON line per result. Durations are for two cores.
${listing.join("\n")}

Options:
  --minutes N       Duration of step-time, busy and the gpu-fleet benchmarks
  --install-peers   Install comparison tools and other prerequisites without starting any service

Use an idle machine, because background load affects every result.`;

const { values, positionals: wanted } = parseArgs({
  args: process.argv.slice(2).filter((argument) => argument !== "--"),
  allowPositionals: true,
  options: {
    help: { type: "boolean", short: "h" },
    minutes: { type: "string" },
    "install-peers": { type: "boolean" },
  },
});
if (values.help === true) {
  console.log(usage);
  process.exit(0);
}
const options = values.minutes === undefined ? {} : { minutes: Number(values.minutes) };
if (options.minutes !== undefined && !(options.minutes > 0)) {
  console.error(`Invalid --minutes: expected a positive number.\n\n${usage}`);
  process.exit(64);
}
const unknown = wanted.find((name) => benchmarks[name] === undefined);
if (unknown !== undefined) {
  console.error(`Unknown benchmark "${unknown}".\n\n${usage}`);
  process.exit(64);
}
putPeersOnPath();
if (values["install-peers"] === true) process.exit(installPeers() ? 0 : 1);

const chosen = wanted.length > 0 ? wanted : names;
for (const name of chosen.filter((each) => missingOf(each).length > 0)) {
  const missing = missingOf(name).join(", ");
  console.error(`${name} ${canRun(name) ? "runs without" : "is skipped: it requires"} ${missing}.`);
}
if (chosen.some((name) => missingOf(name).length > 0)) console.error(`To install them: ${installCommand}`);
const runnable = chosen.filter(canRun);
if (runnable.length < chosen.length) process.exitCode = 69;
if (runnable.length > 1) console.error(`${runnable.length} benchmarks take ${durationOf(runnable)}.`);
for (const name of runnable) {
  const benchmark = benchmarks[name];
  if (benchmark === undefined) continue;
  console.error(`${name} takes ${durationOf([name])}: ${benchmark.measures}`);
  const figures = await (await benchmark.load()).run(options);
  console.log(`${table(figures)}\n${figures.map(jsonLine).join("\n")}`);
}

function missingOf(name: string): readonly ProgramName[] {
  return benchmarks[name]?.needs?.filter((program) => !isInstalled(program)) ?? [];
}

function canRun(name: string): boolean {
  return missingOf(name).every((program) => otherPrograms[program].isOptional);
}

function durationOf(some: readonly string[]): string {
  const minutesOf = (name: string): number =>
    benchmarks[name]?.goesOn === true && options.minutes !== undefined
      ? Math.ceil(options.minutes + 1)
      : (benchmarks[name]?.minutes ?? 0);
  const minutes = some.reduce((sum, name) => sum + minutesOf(name), 0);
  return `about ${minutes} ${minutes === 1 ? "minute" : "minutes"}`;
}
