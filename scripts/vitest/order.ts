import { BaseSequencer, type TestSpecification } from "vitest/node";

/** The slowest system tests of each tier, the longest first. */
const longest = [
  "pods",
  "install",
  "migration-kills",
  "migration",
  "stacks",
  "install-etcd",
  "pods-etcd",
  "repair",
  "stuck-or-at-work",
  "quiet",
  "takeover",
  "server-list",
  "quiet-month",
  "first-start",
  "recovery",
  "slurm-site",
  "older-upgrades",
  "libraries",
  "forgetting",
  "hangs-together",
  "home-page",
  "first-minute",
  "released-history",
  "upgrade",
  "contract-etcd",
  "contract-builtin",
  "released-servers",
  "released-data",
  "page",
  "training",
  "demo",
  "installed-package",
  "simulator",
  "smoke",
];

/** A fresh clone knows no durations, and a long test that begins last would keep all others waiting. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const index = longest.findIndex(
        (name) => moduleId.includes("/e2e/") && moduleId.endsWith(`/${name}.test.ts`),
      );
      return index < 0 ? longest.length : index;
    };
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}
