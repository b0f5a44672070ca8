import type { Reporter, TestModule } from "vitest/node";

/** Prints errors when a file ends. The default reporter waits for the end of the run, which can take hours. */
// biome-ignore lint/style/noDefaultExport: Vitest loads a reporter from the default export.
export default class EarlyFailures implements Reporter {
  onTestModuleEnd(file: TestModule): void {
    const errors = [
      ...[file, ...file.children.allSuites()].flatMap((suite) => suite.errors()),
      ...[...file.children.allTests("failed")].flatMap((test) => test.result().errors ?? []),
    ];
    for (const { message, stack = message, diff = "" } of errors)
      console.log(`Failure in ${file.relativeModuleId}: ${stack}\n${diff}`);
  }
}
