import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { configDefaults, defineConfig, type ViteUserConfig } from "vitest/config";
import { fullTierWorkers, type Suite, suites } from "./scripts/ci/suites.ts";
import { LongestFirst } from "./scripts/vitest/order.ts";

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

if (process.platform !== "linux")
  throw new Error("The tests run only on Linux. Use a Linux container or virtual machine.");

// Tests give the same result in every shell, and leave alone the cluster, the Slurm job or the proxy that its variables name. Only these reach them:
const inherited = [
  /^(PATH|LD_LIBRARY_PATH|PYENV_\w+|HOME|USER|TMPDIR|XDG_CACHE_HOME)$/,
  // For vitest itself, and the switches of our tests.
  /^(CI|TERM|NO_COLOR|TEST|VITEST\w*|SYSTEM_TEST_LONG|QUIET_MINUTES|FUZZ_SEED|SLURM_VERSIONS|GOLDEN|CONFORMANCE_DATA)$/,
  // System tests install packages.
  /^(npm_config_\w+|https_proxy|no_proxy|NODE_EXTRA_CA_CERTS|SSL_CERT_\w+)$/i,
];
for (const name of Object.keys(process.env))
  if (!inherited.some((names) => names.test(name))) delete process.env[name];
process.env.TZ = "UTC";
process.umask(0o022);

/** Suites of one group share their workers, and groups run one after the other. */
function scheduleOf({ tier, isExclusive }: Suite): { groupOrder: number; maxWorkers: number } {
  if (isExclusive) return { groupOrder: 2, maxWorkers: 1 };
  if (tier === "full") return { groupOrder: 1, maxWorkers: fullTierWorkers };
  // The others wait for processes and timers about half of the time.
  return { groupOrder: 0, maxWorkers: Math.min(8, Math.max(4, availableParallelism())) };
}

const config: ViteUserConfig = defineConfig({
  root: import.meta.dirname,
  test: {
    sequence: { sequencer: LongestFirst },
    globalSetup: pathOf("scripts/vitest/programs.ts"),
    slowTestThreshold: 10_000,
    coverage: {
      include: ["{apps,packages}/*/src/**/*.{ts,tsx}"],
      exclude: ["**/*.test.*"],
      reporter: ["text-summary", "html"],
      reportOnFailure: true,
    },
    projects: suites.map((suite) => {
      const { name, include, exclude = [] } = suite;
      const { groupOrder, maxWorkers } = scheduleOf(suite);
      // Timeouts catch what hangs. They are no measure of speed: a busy machine may take its time.
      const waitMs = name === "unit" ? 30_000 : 200_000;
      return {
        extends: false,
        test: {
          name,
          include: [...include],
          exclude: [...configDefaults.exclude, "**/dist/**", ...exclude],
          testTimeout: 3 * waitMs,
          hookTimeout: 3 * waitMs,
          expect: { poll: { timeout: waitMs } },
          env: {
            // Programs that tests start from their sources need not be translated each time.
            NODE_COMPILE_CACHE: pathOf("node_modules/.cache/test-programs"),
            TEST_WAIT_MS: String(waitMs),
          },
          // In these two, loading the modules again for each file would take longer than most tests.
          isolate: name !== "unit" && name !== "integration",
          setupFiles: pathOf("scripts/vitest/setup.ts"),
          maxWorkers,
          sequence: { groupOrder },
        },
      };
    }),
  },
});
export default config;
