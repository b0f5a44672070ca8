import { type Alert, createFault, type Notification } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { messageContent } from "./message-content.ts";

it("takes the whole remedy from the alert that an update describes", () => {
  const first = createFault("gpu_lost", "gpu:0", "lost", { remedy: [advise.drain(), advise.reboot()] });
  const added = {
    ...createFault("disk_full", "mount:/", "full"),
    id: "b",
    node: "gpu-1",
    state: "firing",
  } as const;
  const notification = {
    ...first,
    ...{ id: "a", node: "gpu-1", deliveries: [], members: [{ ...added, isMuted: false, sent: [] }] },
  } as unknown as Notification;
  expect(messageContent(notification, "slack", "grown", [added as Alert])).toMatchObject({
    kind: "disk_full",
    action: added.action,
    drainAdvice: undefined,
    remedy: undefined,
  });
});
