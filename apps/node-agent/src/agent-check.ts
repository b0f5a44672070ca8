import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { hostProbe, type Probe } from "@ringrift/probes";
import { makeDataFolder } from "@ringrift/program/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, errorText } from "@ringrift/protocol/internal";

/** More than a file system keeps beside a file's name: a full disk refuses it. */
const writtenBytes = 4096;
const reportedSeconds = 86_400;

export interface AgentCheckOptions {
  readonly dataDir: string;
  /** What the start found damaged and went on without. It is reported for a day. */
  readonly damaged: readonly string[];
  readonly readProblems: () => readonly string[];
  readonly nowSeconds: () => number;
}

/** Whether the agent itself has what it needs. It runs without, and this check reports it. */
export function createAgentCheck({ dataDir, damaged, readProblems, nowSeconds }: AgentCheckOptions): Probe {
  const startedAt = nowSeconds();
  return hostProbe(
    {
      name: "agent",
      title: "Agent self-check",
      reads: `${dataDir} (write test)`,
      intervalSeconds: 60,
      timeoutSeconds: 10,
      rules: [],
      cost: "writes and deletes one small file",
      check: async () => {
        const refusal = await refusalOf(dataDir);
        const old = nowSeconds() - startedAt < reportedSeconds ? damaged : [];
        const [unreadable] = readProblems();
        const unwritable = refusal === null ? [] : [cannotSave(dataDir, refusal)];
        const faults = [
          ...(unreadable === undefined ? unwritable : [cannotRead(dataDir, unreadable)]),
          ...(old.length === 0 ? [] : [damagedFiles(old)]),
        ];
        return { judgement: { faults, reason: `data directory ${dataDir} is writable` } };
      },
    },
    nowSeconds,
  );
}

function cannotSave(folder: string, evidence: string): Fault {
  const remedy = [
    advise.task(`Free up disk space for ${folder}, or make the directory writable. Daemons keep running.`),
  ];
  return createFault("agent_cannot_save", "node", "The agent cannot write to its data directory", {
    remedy,
    evidence,
  });
}

/** The file may record a failed validation or a missing component, so a drained node stays drained. */
function cannotRead(directory: string, evidence: string): Fault {
  const fault = createFault("agent_cannot_save", "node", "The agent cannot read its saved state", {
    remedy: [
      advise.task(`Check the disk and the permissions of ${directory}.`),
      advise.note("If the file is permanently unreadable, delete it."),
    ],
    evidence,
  });
  return { ...fault, drainAdvice: "keep_drained" };
}

function damagedFiles(problems: readonly string[]): Fault {
  const what = problems.length === 1 ? "a corrupt state file" : `${problems.length} corrupt state files`;
  return createFault("agent_file_damaged", "node", `The agent ignored ${what} at startup`, {
    evidence: problems.join(" "),
  });
}

/** Why the folder takes no file; null when it does. */
async function refusalOf(folder: string): Promise<string | null> {
  const path = join(folder, "write-test");
  try {
    await makeDataFolder(folder);
    await writeFile(path, Buffer.alloc(writtenBytes), { mode: 0o600 });
    return null;
  } catch (error) {
    return `Failed to write to data directory ${folder}: ${errorText(error)}.`;
  } finally {
    await rm(path, { force: true }).catch(() => undefined);
  }
}
