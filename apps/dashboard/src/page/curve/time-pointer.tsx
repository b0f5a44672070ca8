import type { ComponentChildren, JSX, TargetedMouseEvent } from "preact";
import type { Axis } from "./samples.ts";

const moves: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowRight: 1,
  PageDown: -10,
  PageUp: 10,
  Home: Number.NEGATIVE_INFINITY,
  End: Number.POSITIVE_INFINITY,
};

/** Lets people point at a time of a curve, with the pointer or the arrow keys. */
export function TimePointer(props: {
  axis: Axis;
  /** Arrow key presses from one end to the other. */
  steps?: number;
  /** Null for none. */
  time: number | null;
  label: string;
  /** What there was at that time. */
  text: string;
  onPoint: (time: number | null) => void;
  onOpen?: (time: number) => void;
  children?: ComponentChildren;
}): JSX.Element {
  const { axis, time, onPoint, onOpen, steps = 100 } = props;
  const length = axis.to - axis.from;
  const part = ((time ?? axis.to) - axis.from) / length;
  const timeAt = (at: number): number => Math.round(axis.from + Math.min(1, Math.max(0, at)) * length);
  const under = ({ clientX, currentTarget }: TargetedMouseEvent<HTMLElement>): number => {
    const { left, width } = currentTarget.getBoundingClientRect();
    return timeAt((clientX - left) / width);
  };
  return (
    <div
      class="time-pointer"
      tabIndex={0}
      role="slider"
      aria-label={props.label}
      aria-valuemin={0}
      aria-valuemax={steps}
      aria-valuenow={Math.round(part * steps)}
      aria-valuetext={props.text}
      onPointerMove={(event) => onPoint(under(event))}
      onPointerLeave={({ pointerType }) => pointerType === "mouse" && onPoint(null)}
      onBlur={() => onPoint(null)}
      onClick={(event) => (onOpen ?? onPoint)(under(event))}
      onKeyDown={(event) => {
        if (event.key === "Enter") onOpen?.(time ?? axis.to);
        const move = moves[event.key];
        if (move === undefined) return;
        event.preventDefault();
        onPoint(timeAt(part + move / steps));
      }}
    >
      {props.children}
      {time !== null && <i class="cursor" style={{ left: `${part * 100}%` }} />}
    </div>
  );
}
