// The job records of the simulated Slurm. Each is a file of FIELD=VALUE lines, in which a field's last line counts.
import { appendFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";

type Fields = Readonly<Record<string, string | number>>;

/**
 * Prints a record as `squeue --Format` does. Agents, whose queries have no time marker, see only `Tracked` jobs: the
 * other records do not follow their processes.
 */
const printRecord = `{ job[$1] = substr($0, length($1) + 2) }
END {
  if (marker == "" && !job["Tracked"]) exit
  count = split(format, columns, ",")
  for (i = 1; i <= count; i++) {
    split(columns[i], column, ":")
    sub(/^[0-9]+/, "", column[2])
    printf "%s%s%s", (column[1] ~ /Time$/ ? marker : ""), job[column[1]], (column[2] == "" ? " " : column[2])
  }
  print ""
}`;

/** Branches for the `case` statement of the simulated commands. */
export const jobCommands: string = `  "scontrol requeue Incomplete "*)
    printf '%s\\n' "RestartCnt=$(grep -c ^RestartCnt "jobs/$3")
State=COMPLETING" >>"jobs/$3" ;;
  squeue*--Format=JobID:*) id='*'
    for arg; do case $arg in --Format=*) format=\${arg#*=} ;; --jobs=*) id=\${arg#*=} ;; esac; done
    for file in jobs/$id; do
      [ -f "$file" ] && awk -F= -v format="$format" -v marker="$marker" '${printRecord}' "$file"
    done ;;`;

export function writeJobRecord(
  directory: string,
  { id, name }: { readonly id: number; readonly name: string },
  fields: Fields,
): void {
  const now = Math.floor(Date.now() / 1000);
  mkdirSync(join(directory, "jobs"), { recursive: true });
  updateJobRecord(directory, id, {
    JobID: id,
    JobArrayID: id,
    Name: name,
    UserID: process.getuid?.() ?? 1000,
    BatchFlag: 1,
    Requeue: 1,
    RestartCnt: 0,
    SubmitTime: now,
    StartTime: now,
    ...fields,
  });
}

export function updateJobRecord(directory: string, id: number, fields: Fields): void {
  const lines = Object.entries(fields).map(([field, value]) => `${field}=${value}\n`);
  appendFileSync(join(directory, "jobs", String(id)), lines.join(""));
}
