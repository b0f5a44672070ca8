import { signal } from "@preact/signals";
import type { Role, Session } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { close, Dialog, show } from "./dialog.tsx";
import { Form, Problem } from "./form.tsx";
import { StepText } from "./home/steps.tsx";
import { ownServer } from "./live.ts";

/** What this page may do on its own server; null until that has answered. */
export const session = signal<Session | null>(null);

const limitMs = 3000;

/** False while the session is unknown. */
export function lacksRole(needed: Role): boolean {
  if (session.value === null) return false;
  const { actor, mayChange } = session.value;
  return { viewer: actor?.role == null, operator: !mayChange, admin: actor?.role !== "admin" }[needed];
}

export async function readSession(): Promise<void> {
  session.value = await fetch(`${ownServer}v1/session`, { signal: AbortSignal.timeout(limitMs) })
    .then((answer) => (answer.ok ? answer.json() : session.value))
    .catch(() => session.value);
}

export async function signOut(): Promise<void> {
  await fetch(`${ownServer}v1/session`, { method: "DELETE" }).catch(() => null);
  // Discards the data that this page has loaded.
  location.reload();
}

/** Shows a dialog that changes something. Who lacks the token hears that first, before typing anything. */
export async function showToOperator(dialog: () => JSX.Element): Promise<void> {
  if (session.value?.mayChange !== true) await readSession();
  if (session.value?.mayChange === false) signIn().then(() => show(dialog), close);
  else show(dialog);
}

/** Asks for the API token until it is right. @throws Error when the person closes the dialog. */
export function signIn(): Promise<void> {
  return new Promise((resolve, reject) => {
    const before = show(() => (
      <Dialog title={signInTitle()} onCancel={() => reject(new Error("You are not signed in."))}>
        <SignInForm
          needs="operator"
          isFocused
          onDone={() => {
            if (before === null) close();
            else show(before);
            resolve();
          }}
        />
      </Dialog>
    ));
  });
}

export function signInTitle(): string {
  return session.value?.help.title ?? "Sign in";
}

/** Where the token is and a field for it, or how to make one where the server has none. */
export function SignInForm({
  needs,
  onDone,
  isFocused,
}: {
  needs: Role;
  onDone?: () => void;
  isFocused?: true;
}): JSX.Element {
  const [problem, setProblem] = useState("");
  const { help, actor, hasToken = true } = session.value ?? {};
  const submit = async ({ token }: Readonly<Record<string, string>>): Promise<void> => {
    const answer = await fetch(`${ownServer}v1/session`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ token }),
    }).catch(() => null);
    if (!answer?.ok)
      return setProblem((await answer?.json().catch(() => null))?.detail ?? "The server is unreachable.");
    await readSession();
    setProblem(session.value?.until === null ? "Allow cookies for this site, then sign in again." : "");
    if (!lacksRole(needs)) onDone?.();
  };
  return (
    <Form onSend={submit}>
      {actor != null && lacksRole(needs) && (
        <p class="say" role="status">
          This requires the {needs} role. You are signed in as {actor.name}, with{" "}
          {actor.role === null ? "no" : `the ${actor.role}`} role.
        </p>
      )}
      {help !== undefined && <StepText step={help} />}
      {hasToken && (
        <>
          <label>
            API token
            <input
              name="token"
              type="password"
              autocomplete="current-password"
              required
              autofocus={isFocused}
            />
            <small>You stay signed in for up to 30 days.</small>
          </label>
          <Problem text={problem} />
          <button type="submit" class="main">
            Sign in
          </button>
        </>
      )}
    </Form>
  );
}
