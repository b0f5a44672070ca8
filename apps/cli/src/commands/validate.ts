import { type Command, Option } from "commander";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { byOption } from "../ask/operator-name.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { validateFabric } from "../validate/fabric-validation.ts";
import { abortValidations, validateNodes } from "../validate/remote-validation.ts";

interface Options extends LabelOption {
  readonly fabric?: boolean;
  readonly local?: boolean;
  readonly assumeDrained?: boolean;
  readonly abort?: boolean;
  readonly by: string;
}

export function addValidate(program: Command, line: CommandLine): void {
  program
    .command("validate [nodes...]")
    .addOption(labelOption())
    .summary("Test idle nodes under load")
    .description(
      "Test drained, idle nodes under load with DCGM, NCCL and site tests. Exit codes: 0 all passed, 2 a node failed, 3 could not test",
    )
    .addOption(
      new Option(
        "--fabric",
        "Test the RDMA bandwidth between at least 3 nodes instead, per rail and direction",
      ).conflicts("local"),
    )
    .option("--local", "Test this host without a server; requires root")
    .option("--assume-drained", "With --local, proceed if the drain cannot be verified, as in Kubernetes")
    .addOption(new Option("--abort", "Stop the nodes' running validations").conflicts("local"))
    .addOption(byOption())
    .addHelpText(
      "after",
      examples(
        "ringrift validate gpu-7",
        "ringrift validate 'gpu-[07-10]'",
        "ringrift validate --fabric --label rack=r12",
        "sudo ringrift validate --local",
      ),
    )
    .action(
      async (
        nodes: readonly string[],
        { fabric = false, local = false, assumeDrained = false, abort = false, by, label }: Options,
        command: Command,
      ) => {
        if (local === (nodes.length > 0 || label !== undefined))
          command.error("error: specify either nodes or --local");
        if (assumeDrained && !local) command.error("error: --assume-drained requires --local");
        const validate = fabric ? validateFabric : validateNodes;
        if (!local) return await (abort ? abortValidations : validate)(line, nodes, by, label);
        // Only this command needs the tests, and they take a while to load.
        const { validateLocally } = await import("../validate/local-validation.ts");
        await validateLocally(line, assumeDrained);
      },
    );
}
