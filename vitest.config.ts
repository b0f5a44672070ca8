import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { configDefaults, defineConfig, type ViteUserConfig } from "vitest/config";
import { LongestFirst } from "./vitest.order.ts";

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

// Tests give the same result in every shell, and leave alone the cluster, the Slurm job or the proxy that its variables name. Only these reach them:
const inherited = [
  /^(PATH|LD_LIBRARY_PATH|PYENV_\w+|HOME|USER|TMPDIR|XDG_CACHE_HOME)$/,
  // For vitest itself, and the switches of our tests.
  /^(CI|TERM|NO_COLOR|TEST|VITEST\w*|SYSTEM_TEST_LONG|QUIET_MINUTES|FUZZ_SEED|GOLDEN)$/,
  // System tests install packages.
  /^(npm_config_\w+|https_proxy|no_proxy|NODE_EXTRA_CA_CERTS|SSL_CERT_\w+)$/i,
];
for (const name of Object.keys(process.env))
  if (!inherited.some((names) => names.test(name))) delete process.env[name];
process.env.TZ = "UTC";
process.umask(0o022);

const config: ViteUserConfig = defineConfig({
  test: {
    exclude: [...configDefaults.exclude, "**/dist/**"],
    // The limits catch what hangs. They are no measure of speed: a busy machine may take its time.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 200_000 } },
    // Most tests wait for processes, sockets and clocks.
    maxWorkers: Math.max(4, availableParallelism()),
    env: {
      // Programs that tests start from their sources need not be translated each time.
      NODE_COMPILE_CACHE: pathOf("node_modules/.cache/test-programs"),
    },
    // Loading the modules again for each test file takes longer than most tests.
    isolate: false,
    sequence: { sequencer: LongestFirst },
    globalSetup: pathOf("vitest.programs.ts"),
    setupFiles: pathOf("vitest.setup.ts"),
  },
});
export default config;
