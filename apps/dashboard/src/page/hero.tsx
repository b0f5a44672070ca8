import type { ComponentChildren, JSX } from "preact";
import type { Headline } from "./home/headline.ts";
import { Ring } from "./ring.tsx";

/** The top of a screen: how things are in one line, and something beside it. */
export function Hero(props: {
  headline: Headline;
  above?: JSX.Element;
  children?: ComponentChildren;
}): JSX.Element {
  const { tone, title, text } = props.headline;
  return (
    <div class="hero">
      <div>
        {props.above}
        <h1 class={tone}>
          <Ring tone={tone} />
          <span>{title}</span>
        </h1>
        <p>{text.split("**").map((part, index) => (index % 2 === 0 ? part : <b key={index}>{part}</b>))}</p>
      </div>
      {props.children}
    </div>
  );
}
