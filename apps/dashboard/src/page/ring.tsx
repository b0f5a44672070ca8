import type { StateTone } from "@ringrift/protocol/internal";
import type { JSX } from "preact";

/** Centre, dashes in hundredths of the circle, and where they begin in degrees. */
type Arc = readonly [x: number, y: number, dashes: string, turn: number];

/** Whole is healthy, cracked is a warning, broken with a piece outside is critical, dashed is unknown. */
const arcs: Readonly<Record<StateTone | "brand", readonly Arc[]>> = {
  ok: [[12, 12, "100 0", 0]],
  warning: [[12, 12, "93 7", -32]],
  critical: [
    [12, 12, "78 22", 0],
    [14.4, 9.6, "14 86", -76],
  ],
  unknown: [[12, 12, "7 5.5", 0]],
  brand: [[12, 12, "82 18", -18]],
};

function circles(tone: keyof typeof arcs, colour: string): readonly Record<string, string | number>[] {
  return arcs[tone].map(([cx, cy, dashes, turn]) => ({
    cx,
    cy,
    r: 8.5,
    pathLength: 100,
    fill: "none",
    stroke: colour,
    "stroke-width": 4,
    "stroke-dasharray": dashes,
    transform: `rotate(${turn} ${cx} ${cy})`,
  }));
}

/** The sign of the page. */
export function Ring({ tone }: { tone: keyof typeof arcs }): JSX.Element {
  return (
    <svg class={`ring ${tone}`} viewBox="0 0 24 24" aria-hidden="true">
      {circles(tone, "currentColor").map((circle, index) => (
        <circle key={index} {...circle} />
      ))}
    </svg>
  );
}

/** They are seen on a light tab and on a dark one. */
const iconColours = { ok: "#1f9d6b", warning: "#c98415", critical: "#d93a2f", unknown: "#7d8d95" } as const;

/** The ring as the address of a picture. */
export function ringIcon(tone: StateTone): string {
  const parts = circles(tone, iconColours[tone]).map(
    (circle) =>
      `<circle ${Object.entries(circle)
        .map(([name, value]) => `${name}="${value}"`)
        .join(" ")}/>`,
  );
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 -1 25 25">${parts.join("")}</svg>`;
  return `data:image/svg+xml,${encodeURIComponent(svg)}`;
}
