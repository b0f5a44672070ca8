import { BaseSequencer, type TestSpecification } from "vitest/node";

/** System tests that take minutes, the longest first. The end of CI's log lists them. */
const longest = [
  "install",
  "pods",
  "server-list",
  "takeover",
  "recovery",
  "slurm-site",
  "stuck-or-at-work",
  "libraries",
  "installed-package",
  "page",
  "training",
  "first-minute",
  "demo",
  "simulator",
  "prometheus",
];

/** A fresh clone knows no durations, and a long test that begins last would keep all others waiting. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const index = longest.findIndex((name) => moduleId.endsWith(`/system/${name}.test.ts`));
      return index < 0 ? longest.length : index;
    };
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}
