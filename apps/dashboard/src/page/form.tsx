import type { ComponentChildren, JSX } from "preact";

export type Entered = Readonly<Record<string, string>>;

/** A form that gives what was entered, with the name and value of the button that sent it. */
export function Form(props: {
  onSend: (entered: Entered) => unknown;
  children: ComponentChildren;
}): JSX.Element {
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        const { currentTarget: form, submitter } = event;
        props.onSend(Object.fromEntries(new FormData(form, submitter)) as Entered);
      }}
    >
      {props.children}
    </form>
  );
}

/** Why something could not be done. A screen reader says it at once. */
export function Problem({ text }: { text: string }): JSX.Element {
  return (
    <p role="alert" class="critical">
      {text}
    </p>
  );
}

/** As the `ref` of what gets the focus when it appears. */
export const focus = (element: HTMLElement | null): void => element?.focus();

/** In place of an answer that is not there yet. */
export function Loading({ problem }: { problem: string }): JSX.Element {
  return problem === "" ? <p class="dim">Loading…</p> : <Problem text={problem} />;
}
