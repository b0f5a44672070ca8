import type { JSX } from "preact";
import { go } from "./address.ts";
import { Dialog, show } from "./dialog.tsx";
import { searchId } from "./search.tsx";

const keys: readonly (readonly [string, string])[] = [
  ["/", "Search"],
  ["Arrow keys", "Navigate the map, charts and search results; Enter opens the selection"],
  ["h", "Go to Overview"],
  ["a", "Go to Alerts"],
  ["n", "Go to Nodes"],
  ["j", "Go to Jobs"],
  ["u", "Go to Usage"],
  ["e", "Go to Events"],
  ["Esc", "Close the dialog or search"],
  ["?", "Show keyboard shortcuts"],
];

const places: Readonly<Record<string, string>> = {
  h: "#/",
  a: "#/alerts",
  n: "#/nodes",
  j: "#/jobs",
  u: "#/usage",
  e: "#/events",
};

function KeysDialog(): JSX.Element {
  return (
    <Dialog title="Keyboard shortcuts">
      <dl>
        {keys.map(([key, meaning]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{meaning}</dd>
          </div>
        ))}
      </dl>
    </Dialog>
  );
}

export function showKeys(): void {
  show(KeysDialog);
}

export function listenForKeys(): void {
  addEventListener("keydown", (event) => {
    const isTyping =
      event.target instanceof Element && event.target.closest("input, select, textarea, dialog");
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
    const place = places[event.key];
    if (event.key === "/") document.getElementById(searchId)?.focus();
    else if (event.key === "?") showKeys();
    else if (place !== undefined) go(place);
    else return;
    event.preventDefault();
  });
}
