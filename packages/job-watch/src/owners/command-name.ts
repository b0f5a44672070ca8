// core: pure
import { plainText } from "@ringrift/protocol/internal";

/** Programs that run a script: its name says more than theirs. */
const interpreter = /^(?:python|pypy|node|bash|sh|perl|ruby|julia|Rscript)[\d.]*$/;
const pythonFlags = /^-[bBdEhiIOPqsSuvVx]+$/;

/**
 * Program and script of a `/proc/PID/cmdline`, such as "python3 train.py" or "python3 -m torch.distributed.run". Arguments are
 * left out: they may hold passwords. Empty for a process without a command line.
 */
export function commandName(commandLine: string): string {
  // A program may write a title of its own over its command line, in one text.
  const [first = "", ...args] = commandLine.split("\0");
  const program = fileName(first.split(" ", 1)[0] ?? "");
  if (!interpreter.test(program)) return plainText(program);
  const script = program.startsWith("py") ? pythonScript(args) : scriptOf(args);
  return plainText(`${program} ${script}`.trimEnd());
}

/** Whether a `/proc/PID/cmdline` is that of the kernel of a notebook. */
export function isNotebook(commandLine: string): boolean {
  return /[\0/](?:ipykernel(?:_launcher)?|colab_kernel_launcher|spyder_kernels\.console)(?:\.py)?\0/.test(
    commandLine,
  );
}

function pythonScript(args: readonly string[]): string {
  const [first = "", second = "", ...rest] = args;
  if (first === "-m") return `-m ${second}`;
  return pythonFlags.test(first) ? pythonScript([second, ...rest]) : scriptOf(args);
}

/** Empty where an option comes first: what follows may be its value. */
function scriptOf([first = ""]: readonly string[]): string {
  return first.startsWith("-") ? "" : fileName(first);
}

function fileName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
