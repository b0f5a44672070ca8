import type { SetupNote } from "@ringrift/protocol/internal";
import type { JSX } from "preact";

/** What agents lack the access to monitor. Neutral in color, since it is not a fault. */
export function SetupNoteBanner({ note }: { note: SetupNote | undefined }): JSX.Element | null {
  if (note === undefined) return null;
  return (
    <p class="say neutral" role="note">
      <b>{note.title}.</b> <span class="dim">{note.text}</span>
    </p>
  );
}
