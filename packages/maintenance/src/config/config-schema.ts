// core: pure
import type { Shape } from "@ringrift/protocol";
import { fabricLimits, validationLimits } from "@ringrift/protocol/internal";
import { z } from "zod";

const vendorTests = ["dcgm", "nccl"];
const programPattern = /^(?:\/.+|[\w+][\w.+-]*)$/;
const programProblem = "expected an absolute path or a program name, without arguments";

const word = z
  .string()
  .max(4096)
  .refine((text) => !text.includes("\0"), "expected text without NUL characters");
const program = word.regex(programPattern, programProblem);
const list = (example: string) => z.array(word, `expected a list, such as ${example}`).max(100);
const command = (example: string) =>
  list(example).refine(([first = ""]) => programPattern.test(first), { path: [0], error: programProblem });
const timeoutSeconds = z
  .number("expected a duration from 0.1 s to 6 hours, such as 900 or 15m")
  .min(0.1)
  .max(6 * 3600);
const env = z
  .record(z.string().regex(/^[A-Za-z_]\w*$/), word, "expected a mapping of variable names to values")
  .default({});
const enabled = z.boolean("expected true or false").default(true);
const section = {
  error: ({ code }: { readonly code: string }) =>
    code === "invalid_type" ? "expected a mapping, such as { enabled: false }" : undefined,
};

const dcgm = z.strictObject(
  {
    enabled,
    path: program.default("dcgmi"),
    level: z.int("expected 1, 2, 3 or 4").min(1).max(4).default(2),
    /** The default depends on the level. */
    timeoutSeconds: timeoutSeconds.optional(),
    host: word.regex(/^[^\s-]\S*$/, "expected HOST, HOST:PORT or unix://PATH").optional(),
    args: list("[-p, memory.is_allowed=true]").default([]),
    env,
    allowSkipped: list("[memory_bandwidth]").default([]),
  },
  section,
);
export interface DcgmConfig extends Shape<typeof dcgm> {}

const nccl = z.strictObject(
  {
    enabled,
    path: program.default("all_reduce_perf"),
    timeoutSeconds: timeoutSeconds.default(300),
    args: list("[-e, 8G]").default([]),
    env,
    minBusBandwidthGBps: z
      .number("expected gigabytes per second, from 0.1 to 100000")
      .min(0.1)
      .max(100_000)
      .optional(),
  },
  section,
);
export interface NcclConfig extends Shape<typeof nccl> {}

const rdma = z.strictObject(
  {
    /** Unset: the loopback test runs if it can start. */
    enabled: enabled.unwrap().optional(),
    path: program.default("ib_write_bw"),
    ports: z
      .array(
        word
          .regex(/^[\w.-]+(?:\/\d+)?$/, "expected DEVICE or DEVICE/PORT")
          .overwrite((name) => (name.includes("/") ? name : `${name}/1`)),
        "expected a list, such as [mlx5_0, mlx5_3/1]",
      )
      .min(1)
      .max(fabricLimits.ports)
      .refine((names) => new Set(names).size === names.length, "expected each port only once")
      .optional(),
    interface: word.regex(/^[^\s/]{1,15}$/, "expected the name of a network interface").optional(),
    tcpPort: z.int("expected a port from 1024 to 65000").min(1024).max(65_000).default(18_515),
    timeoutSeconds: z
      .number("expected a duration from 2 s to 2 minutes")
      .min(2)
      .max(fabricLimits.timeoutSeconds)
      .default(30),
    args: list("[--tclass, 106]").default([]),
    env,
  },
  section,
);
export interface RdmaConfig extends Shape<typeof rdma> {}

const siteTest = z.strictObject({
  name: z
    .string("expected a lowercase letter followed by up to 49 letters, digits, dashes and underscores")
    .regex(/^[a-z][a-z0-9_-]{0,49}$/),
  command: command("[/usr/local/bin/burn-in, --quick]"),
  timeoutSeconds: timeoutSeconds.default(600),
  env,
});
export interface SiteTestConfig extends Shape<typeof siteTest> {}

export const maintenanceConfigSchema = z.strictObject({
  dcgm: dcgm.prefault({}),
  nccl: nccl.prefault({}),
  rdma: rdma.prefault({}),
  tests: z
    .array(siteTest)
    .max(validationLimits.tests - vendorTests.length)
    .superRefine((tests, context) => {
      const names = new Set(vendorTests);
      for (const [index, { name }] of tests.entries()) {
        if (names.has(name))
          context.addIssue({
            code: "custom",
            path: [index, "name"],
            message: `the name ${name} is already in use`,
          });
        names.add(name);
      }
    })
    .default([]),
  monitoringProcesses: z
    .array(
      word.regex(/^(?:\/.+|[^/*?]+)$/, "expected a process name or an absolute path, without wildcards"),
      "expected a list, such as [telegraf, /opt/datadog-agent/bin/agent/agent]",
    )
    .max(100)
    .default([]),
  rebootCommand: command("[systemctl, reboot]").nullable().default(null),
});
export interface MaintenanceConfig extends Shape<typeof maintenanceConfigSchema> {}
