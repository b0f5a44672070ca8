import type { EventOccurrence } from "../messages/events.ts";
import { errorText } from "./errors.ts";

// The dashboard type-checks this package without Node's types.
declare const process: { emitWarning(text: string): void };

export type EventSubscriber = (event: EventOccurrence) => unknown;

/** Delivers events synchronously. A subscriber that throws or rejects only causes a process warning. */
export class EventSubscribers {
  readonly #subscribers = new Set<EventSubscriber>();

  /** @returns a function that unsubscribes */
  add(subscriber: EventSubscriber): () => void {
    this.#subscribers.add(subscriber);
    return () => void this.#subscribers.delete(subscriber);
  }

  emit(event: EventOccurrence): void {
    for (const subscriber of [...this.#subscribers]) void deliver(event, subscriber);
  }
}

async function deliver(event: EventOccurrence, subscriber: EventSubscriber): Promise<void> {
  try {
    await subscriber(event);
  } catch (error) {
    process.emitWarning(`Event subscriber for ${event.name} failed: ${errorText(error)}`);
  }
}
