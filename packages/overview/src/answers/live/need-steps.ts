// core: pure
import { asksForDrain, type Fault, type JobAdvice, jobText, type NodeHealth } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";

export interface StepFacts {
  /** What to type for the first step that has a command. */
  readonly command: string | null;
  /** The one node that has the fault; undefined for several or none. */
  readonly node: NodeHealth | undefined;
  /** False where draining has no meaning, or is done. */
  readonly canDrain: boolean;
  /** Replaces the drain and the reboot. */
  readonly repair?: JobAdvice | null;
  /** Whether the servers can validate and undrain the node. */
  readonly canValidate?: boolean;
  /** Its hosts have no `ringrift` command. */
  readonly isKubernetes?: boolean;
}

const mostJobs = 3;

/** The action of a fault as one step after the other, each with what to type. */
export function stepsOf(fault: Pick<Fault, "action" | "drainAdvice">, facts: StepFacts): JobAdvice[] {
  const { node, repair, canValidate } = facts;
  const steps = actionSteps(fault.action, facts);
  if (node === undefined || !asksForDrain(fault)) return steps.map(withoutRole);
  const afterDrain = steps.findIndex(({ role }) => role === "drain") + 1;
  const name = shellWord(node.id);
  // A check can ask for more than a repair does, such as a power cycle.
  if (repair && steps.some(({ role }) => role === "reboot"))
    return steps.toSpliced(afterDrain, 0, repair).filter(({ role }) => role === undefined);
  const validation = {
    text: "After the fix, test the node and return it to service.",
    command: `ringrift validate ${name} && ringrift undrain ${name}`,
  };
  return [
    ...steps.toSpliced(afterDrain, 0, evidenceStep(node.id, facts)).map(withoutRole),
    ...(canValidate ? [validation] : []),
  ];
}

interface ActionStep extends JobAdvice {
  readonly role?: "drain" | "reboot";
}

function withoutRole({ text, command }: ActionStep): JobAdvice {
  return { text, command };
}

function isPlainHost(id: string): boolean {
  return /^\w[\w.-]*$/.test(id);
}

function actionSteps(action: string, facts: StepFacts): ActionStep[] {
  const { command, node } = facts;
  const named =
    node === undefined
      ? action
      : action.replace(/(`[^`]* )NODE\b/g, (_, before) => before + shellWord(node.id));
  return named
    .replace(
      /(?<=Drain the node(?: when convenient)?)(?:, then| and) (\w)|; (?=if )(\w)/g,
      (_, next, other) => `. ${(next ?? other).toUpperCase()}`,
    )
    .split(/(?<=\.) (?=[A-Z](?:[^`]*`[^`]*`)*[^`]*$)/)
    .filter((text) => text !== "" && (facts.canDrain || text !== "Drain the node."))
    .map((text): ActionStep => {
      if (/^Drain\b/.test(text))
        return {
          text,
          role: "drain",
          command: /^(scontrol|kubectl|ringrift drain) /.test(command ?? "") ? command : null,
        };
      if (/^Reboot it\b/.test(text) && node !== undefined)
        return { ...rebootStep(text, node), role: "reboot" };
      if (/^Reset\b/.test(text)) return { text, role: "reboot", command: null };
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
  return {
    text: text.replace(/^Reboot it/, `Reboot ${id}`) + ends,
    // Also for one node: the page may be open on a laptop, which must not be rebooted.
    command: isPlainHost(id) ? `ssh ${shellWord(id)} sudo systemctl reboot` : null,
  };
}

function evidenceStep(id: string, { isKubernetes }: StepFacts): JobAdvice {
  const text = "Save a support bundle before any reset or reboot.";
  if (isKubernetes || !isPlainHost(id))
    return { text: `${text} See \`ringrift manual bundle\`.`, command: null };
  return { text, command: `ssh ${shellWord(id)} sudo ringrift bundle -o - > ${shellWord(`${id}.tar.gz`)}` };
}
