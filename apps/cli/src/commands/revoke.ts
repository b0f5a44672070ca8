import { setTimeout as sleep } from "node:timers/promises";
import { RingRiftError } from "@ringrift/protocol";
import {
  expandNodeList,
  memberListSchema,
  type RevocationAnswer,
  revocationAnswerSchema,
  selectNodes,
} from "@ringrift/protocol/internal";
import { type Command, Option } from "commander";
import { getAnswer, postJson } from "../ask/client.ts";
import { confirmRevocation } from "../ask/confirm-revocation.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { assertSelection, isPlainName } from "../ask/node-names.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { forEachNode } from "../each-node.ts";
import { revocationAdvice, revocationLine } from "../screens/revocation-screen.ts";

interface Options extends LabelOption {
  readonly force?: boolean;
  readonly readmit?: boolean;
  readonly undo?: boolean;
}

/** After a burst, a server accepts 10 changes per second. */
const unpacedNodes = 10;
const paceMs = 100;

export function addRevoke(program: Command, line: CommandLine): void {
  program
    .command("revoke [nodes...]")
    .addOption(labelOption().conflicts(["readmit", "undo", "force"]))
    .description("Revoke the credentials of nodes and disconnect them")
    .addOption(
      new Option("--force", "Accept names that are not in the node list").conflicts(["readmit", "undo"]),
    )
    .addOption(
      new Option("--readmit", "Unblock the names, but keep the old credentials invalid").conflicts("undo"),
    )
    .option("--undo", "Undo a revocation, making the old credentials valid again")
    .addHelpText(
      "after",
      `
Revoked nodes are removed from monitoring, but not drained. Requires the admin role.
See \`ringrift manual node-keys\`.
${examples("ringrift revoke gpu-7", "ringrift revoke gpu-7 --undo")}`,
    )
    .action(async (words: readonly string[], options: Options) => {
      assertSelection(words, options.label);
      const action = options.undo ? "unrevoke" : options.readmit ? "readmit" : "revoke";
      const revoked = await revokedNames(line);
      const names = resolveNames(words, revoked, options);
      const collected = isPlainName(words.join(" ")) ? {} : { schema: "ringrift.node-answers/1" };
      const answers: RevocationAnswer[] = [];
      try {
        await forEachNode(line, names, { ...collected, label: options.label }, async (id, index) => {
          if (index >= unpacedNodes) await sleep(paceMs);
          const path = `/v1/nodes/${encodeURIComponent(id)}/${action}`;
          const answer = await confirmRevocation(id, revoked.includes(id), () =>
            line.change(async (server) =>
              revocationAnswerSchema.parse(await postJson(path, server, { force: options.force })),
            ),
          );
          answers.push(answer);
          return { json: answer, screen: revocationLine(answer, action) };
        });
      } finally {
        if (!line.asJson && action === "revoke" && answers.length > 0)
          line.print({ json: null, screen: revocationAdvice(answers) });
      }
    });
}

async function revokedNames(line: CommandLine): Promise<readonly string[]> {
  const { value } = await line.ask((server) => getAnswer("/v1/members", memberListSchema, server));
  if (value.revoked === undefined)
    throw new RingRiftError("Revoking nodes requires a server, not an agent.", {
      code: "REFUSED",
      nextStep: "Specify a server with --server.",
    });
  return value.revoked.map(({ id }) => id);
}

/** Revoked and forgotten nodes are not in the node list, which ranges and wildcards are normally matched against. */
function resolveNames(
  words: readonly string[],
  revoked: readonly string[],
  options: Options,
): readonly string[] {
  if (words.every(isPlainName)) return words;
  const names = expandNodeList(words.join(" "));
  return options.undo || options.readmit ? selectNodes(names, revoked) : names;
}
