import type { TestProject } from "vitest/node";
import { keepProgramsCurrent } from "../../release/last-build.ts";
import { repositoryRoot } from "../workspace.ts";

/** Tests in these folders start the programs that people install. */
const withPrograms = ["apps/cli/", "e2e/", "bench/"].map((folder) => `${repositoryRoot}/${folder}`);

/** Vitest calls this once, before the first test. */
export function setup(project: TestProject): void {
  const prepare = (files: readonly string[]): void => {
    if (files.some((file) => withPrograms.some((folder) => file.startsWith(folder)))) keepProgramsCurrent();
  };
  prepare(project.vitest.state.getPaths());
  project.onTestsRerun((tests) => prepare(tests.map(({ moduleId }) => moduleId)));
}
