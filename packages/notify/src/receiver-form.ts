// core: pure
import type { ReceiverForm } from "./receiver.ts";

/** The form of a receiver whose target is one secret, such as a URL. */
export function oneField(
  { label, example }: { readonly label: string; readonly example: string },
  words: Pick<ReceiverForm, "title" | "needs" | "hint" | "keepsList">,
): ReceiverForm {
  return {
    ...words,
    fields: [{ name: "target", label, example, isSecret: true }],
    split: () => ({}),
    join: ({ target = "" }, before) => target || before,
  };
}
