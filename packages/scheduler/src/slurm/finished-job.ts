// core: pure
import { expandNodeList, type FinishedJob, plainText } from "@ringrift/protocol/internal";

/** The end time starts a record. The command is last because it can contain any character. */
export const finishedFormat = "--format=%e|%M|%A|%T|%u|%N|%o";
const fields =
  /^(\d+)\|(?:(\d+)-)?(?:(\d+):)?(\d+):(\d+)\|(\d+)\|(FAILED|COMPLETED)\|([^|]*)\|([^|]+)\|(\S*)/;
const maxScriptLength = 300;

/** Parses one record in `finishedFormat`. Some versions append the script's arguments, which a sweep varies. */
export function parseFinishedJob(record: string): FinishedJob | null {
  const [, end, days = 0, hours = 0, minutes, seconds, id, state, user = "", nodes = "", script = ""] =
    fields.exec(record) ?? [];
  if (id === undefined) return null;
  const runSeconds = ((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds);
  return {
    id,
    user: plainText(user),
    script: script.slice(-maxScriptLength),
    nodes: expandNodeList(nodes, () => undefined),
    startedAt: Number(end) - runSeconds,
    endedAt: Number(end),
    hasFailed: state === "FAILED",
  };
}
