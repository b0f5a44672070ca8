// core: pure

/** A stage of the pipeline and how many hours it may go without progress, success or new data. */
export interface StageDefinition {
  readonly name: string;
  readonly limitHours: number;
  /** Training pauses while it fails again and again. */
  readonly pauses?: boolean;
  /** Names or UIDs of the local users who can report it, besides operators. */
  readonly users?: readonly string[];
  /** Where its signal comes from; trainers report it unless given. */
  readonly from?: StageSource;
}

/** A folder whose newest file counts, or a command that succeeds. */
export type StageSource = FolderSource | CommandSource;
export interface FolderSource {
  readonly folder: string;
}
export interface CommandSource {
  /** Program and arguments; no shell reads them. */
  readonly command: readonly string[];
  readonly everySeconds: number;
  readonly timeoutSeconds: number;
}

/** The stages of the system, each with its limit; strictly more is overdue. */
export const defaultStages: readonly StageDefinition[] = [
  { name: "selfplay", limitHours: 6 },
  { name: "data_sync", limitHours: 8 },
  { name: "npz_export", limitHours: 8 },
  { name: "training", limitHours: 24, pauses: true },
  { name: "evaluation", limitHours: 48, pauses: true },
  { name: "promotion", limitHours: 96, pauses: true },
];

/** Where the signal of a stage comes from, for people. */
export function sourceText(from: StageSource | undefined): string {
  if (from === undefined) return "reports";
  return "folder" in from ? `folder ${from.folder}` : `command ${from.command[0]}`;
}
