import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Reporter, TestModule } from "vitest/node";
import { readDurations } from "../ci/durations.ts";
import { repositoryRoot } from "../workspace.ts";

const output = join(repositoryRoot, "node_modules/.cache/durations.json");

/** Keeps an updated copy of `scripts/ci/durations.json`, because a run must leave the checkout unchanged. */
// biome-ignore lint/style/noDefaultExport: Vitest loads a reporter from the default export.
export default class DurationRecorder implements Reporter {
  onTestModuleEnd(file: TestModule): void {
    if (file.state() !== "passed" || file.project.name === "unit") return;
    const { collectDuration, duration } = file.diagnostic();
    const seconds = Math.ceil((collectDuration + duration) / 1000);
    const durations = { ...readDurations(), ...readDurations(output), [file.relativeModuleId]: seconds };
    mkdirSync(dirname(output), { recursive: true });
    writeFileSync(output, `${JSON.stringify(durations, Object.keys(durations).sort(), 2)}\n`);
  }
}
