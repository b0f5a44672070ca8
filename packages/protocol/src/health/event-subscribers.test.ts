import { expect, it, vi } from "vitest";
import { EventSubscribers } from "./event-subscribers.ts";

it("delivers events until unsubscribed, even if other subscribers fail", async () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const event = { name: "NODE_UP", data: { nodeId: "a", reason: "connected" } } as const;
  const subscribers = new EventSubscribers();
  subscribers.add(() => JSON.parse("{"));
  subscribers.add(() => Promise.reject(new Error("boom")));
  const subscriber = vi.fn();
  const unsubscribe = subscribers.add(subscriber);
  subscribers.emit(event);
  unsubscribe();
  subscribers.emit(event);
  expect(subscriber).toHaveBeenCalledExactlyOnceWith(event);
  await vi.waitFor(() => expect(warn).toHaveBeenCalledTimes(4));
  expect(warn).toHaveBeenCalledWith("Event subscriber for NODE_UP failed: boom");
});
