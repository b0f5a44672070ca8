// core: pure
import { type Fault, type JobAdvice, jobText, type NodeHealth } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";

export interface StepFacts {
  /** What to type for the first step that has a command. */
  readonly command: string | null;
  /** The one node that has the fault; undefined for several or none. */
  readonly node: NodeHealth | undefined;
  /** False where draining has no meaning, or is done. */
  readonly canDrain: boolean;
}

const mostJobs = 3;

/** The action of a fault as one step after the other, each with what to type. */
export function stepsOf({ action }: Pick<Fault, "action">, facts: StepFacts): JobAdvice[] {
  const { command, node } = facts;
  const named =
    node === undefined
      ? action
      : action.replace(/(`[^`]* )NODE\b/g, (_, before) => before + shellWord(node.id));
  return named
    .replace(
      /(?<=Drain the node)(?:, then| and) (\w)|; (?=if )(\w)/g,
      (_, next, other) => `. ${(next ?? other).toUpperCase()}`,
    )
    .split(/(?<=\.) (?=[A-Z](?:[^`]*`[^`]*`)*[^`]*$)/)
    .filter((text) => text !== "" && (facts.canDrain || text !== "Drain the node."))
    .map((text) => {
      if (/^Drain\b/.test(text))
        return { text, command: /^(scontrol|kubectl) /.test(command ?? "") ? command : null };
      if (/^Reboot it\b/.test(text) && node !== undefined) return rebootStep(text, node);
      if (command === null || !text.includes(`\`${command}\``)) return { text, command: null };
      // A command at the end of the sentence stands below it, and only there.
      return { text: text.replace(/: `[^`]+`\.?$/, ":"), command };
    });
}

function rebootStep(text: string, { id, jobs }: NodeHealth): JobAdvice {
  const names = (jobs ?? []).map(jobText);
  const more = names.length > mostJobs ? ` and ${names.length - mostJobs} more` : "";
  const ends =
    names.length === 0 ? "" : ` This also terminates ${names.slice(0, mostJobs).join(", ")}${more}.`;
  const isPlain = /^\w[\w.-]*$/.test(id);
  return {
    text: text.replace(/^Reboot it/, `Reboot ${id}`) + ends,
    // Also for one node: the page may be open on a laptop, which must not be rebooted.
    command: isPlain ? `ssh ${shellWord(id)} sudo systemctl reboot` : null,
  };
}
