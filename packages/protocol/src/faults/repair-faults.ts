// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { advise } from "./remedy-step.ts";

export const repairFaults = faultsOfPart({
  validation_failed: {
    title: "Validation failed",
    severity: "warning",
    meaning:
      "The node failed an active test, or a health check before or after it. The fault blocks automatic undraining, and lasts until the same kind of validation, ordinary or `--fabric`, passes or an operator runs `ringrift accept NODE`. It becomes critical once the node has been able to receive jobs for 3 minutes.",
    howToTell:
      "`ringrift node NODE` shows the result of each test and GPU. After a failed fabric test, repeat it with `ringrift validate --fabric` instead of the steps below.",
    remedy: [
      advise.drain(),
      advise.service("Fix the component that failed the test."),
      advise.validate(),
      advise.note("For a vendor ticket, run `sudo ringrift bundle` on the node."),
    ],
    jobEffect: "none",
  },
  repair_failed: {
    title: "Repair failed",
    severity: "warning",
    meaning:
      "A repair has stopped. The node remains drained and will not be rebooted again. It returns to service after a passed validation, unless it has been drained manually or repeatedly. This alert stands for the original fault, and is critical if that was. If the node is undrained, the alert stays open while the node is faulty.",
    howToTell: "`ringrift node NODE` shows the repair's steps and the cause.",
    remedy: [
      advise.service("Fix the cause of the failure."),
      advise.validate(),
      advise.note("For a vendor ticket, see `ringrift manual incident-guide`."),
    ],
    jobEffect: "none",
    // An undrain aborts the validation, and the leader may see it only at its next poll.
    alertAfterSeconds: 30,
    explains: "node",
  },
  inspection_required: {
    title: "Inspection required",
    severity: "warning",
    meaning:
      "A node had a fault that needs an inspection or fsck. A reboot, or the expiry of the logged error, cleared only the evidence. The node remains drained, even if it passes a validation. If it rebooted before its automatic drain, it is drained as soon as the safety limits allow.",
    howToTell: "`ringrift alerts` lists the original fault and its recommended action.",
    remedy: [advise.service("Fix the original fault."), advise.undrain()],
    jobEffect: "none",
    alertAfterSeconds: 30,
  },
  node_rebooting: {
    title: "Node rebooting",
    severity: "info",
    meaning: "The node is offline because a repair is rebooting it.",
    howToTell: "`ringrift node NODE` shows when the reboot was requested.",
    remedy: [
      advise.note("No action is needed. An alert fires if the node has not returned after 45 minutes."),
    ],
    jobEffect: "none",
  },
});
