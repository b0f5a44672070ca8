import type { ComponentChildren, JSX } from "preact";
import type { Answer } from "../ask.ts";
import { Problem } from "../form.tsx";
import { useTitle } from "../frame/tab.ts";

/** A page that shows one answer of the server. */
export function Page(props: {
  title: string;
  answer: Answer<unknown>;
  children: ComponentChildren;
}): JSX.Element {
  const { title, answer, children } = props;
  useTitle(title);
  return (
    <section class="card">
      <h1 class="title">{title}</h1>
      <Problem text={answer.problem} />
      {answer.value === null ? answer.problem === "" && <p class="dim">Loading…</p> : children}
    </section>
  );
}
