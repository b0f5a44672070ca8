/** Drivers of the devices on which training depends. */
export const majorDriver =
  "(?:nvidia|nvidia-nvswitch|amdgpu|vfio-pci|mlx[45]_core|efa|ena|bnxt_en|ice|i40e|nvme)";

/** Network cards, NVMe drives, accelerators, and the GPUs and switches of NVIDIA and AMD. */
const majorDevice = /class 0x(?:020[07]|0108|12)|\[(?:10de|1002):\w+\] type 00 class 0x0(?:3|68)/;
const foundDevice = /^pci (\S+): \[\w{4}:\w{4}\] type /;
const bar = /^(?:pci|amdgpu|nvidia) (\S+): BAR ([0-5])(?: \[mem[^\]]*\])?: (assigned|failed to assign)/;
const blockedDevice = /(?:Request device \[| device=)(?:0000:)?([0-9a-f]+:[0-9a-f:.]+)/;
const maxDevices = 512;

/**
 * Some lines mean something only after others. This adds what those said, in brackets at the end.
 *
 * @returns A function that takes the messages of a log in their order.
 */
export function createLineContext(): (message: string) => string {
  const ofDevices = createDeviceContext();
  const ofCards = createCardContext();
  let isTscUnstable = false;
  let firmwareSeverity = "";
  let handlers: string[] | null = null;

  function ofInterrupt(message: string): string {
    if (message === "handlers:") handlers = [];
    const handler = handlers === null ? undefined : /^\[<\w+>\] (\w+)/.exec(message)?.[1];
    if (handler !== undefined && handlers !== null && handlers.length < 8) handlers.push(handler);
    if (!message.startsWith("Disabling IRQ #")) return "";
    const names = handlers?.join(" ") ?? "";
    handlers = null;
    return names;
  }

  function ofFirmware(message: string): string {
    firmwareSeverity = /event severity: (\w+)/.exec(message)?.[1] ?? firmwareSeverity;
    return message.includes(" device_id: ") ? firmwareSeverity : "";
  }

  function contextOf(message: string): string {
    if (message.includes("[Hardware Error]")) return ofFirmware(message);
    isTscUnstable ||= message.includes("unstable") && /\btsc\b/i.test(message);
    if (isTscUnstable && message.includes(" to clocksource ")) return "after an unstable TSC";
    if (message.startsWith("mlx5_core ")) return ofCards(message);
    return ofDevices(message) || ofInterrupt(message);
  }

  return (message) => {
    const context = contextOf(message);
    return context === "" ? message : `${message} (${context})`;
  };
}

function createCardContext(): (message: string) => string {
  /** The driver says `Link down` each time that somebody opens a port without a link. */
  const down = new Set<string>();
  let isWarning = false;

  return (message) => {
    const severity = /Health issue observed, .*severity\((\d)\)/.exec(message)?.[1];
    if (severity !== undefined) isWarning = Number(severity) > 3;
    if (isWarning && message.includes(" synd 0x")) return "only a warning";
    const [, port, state] = /^mlx5_core (.+): Link (up|down)$/.exec(message) ?? [];
    if (port === undefined) return "";
    if (state === "up") down.delete(port);
    else if (down.has(port)) return "as before";
    else if (down.size < maxDevices) down.add(port);
    return "";
  };
}

function createDeviceContext(): (message: string) => string {
  /** Null until the log has listed the devices. */
  let major: Set<string> | null = null;
  const unassigned = new Set<string>();
  const weightOf = (address: string): string =>
    major === null || major.has(address) || major.size >= maxDevices ? "" : "minor device";

  /** The kernel tries again after it has made room. */
  function ofBar([, address = "", number, result]: readonly (string | undefined)[]): string {
    if (result !== "assigned") {
      if (unassigned.size < maxDevices) unassigned.add(`${address} ${number}`);
      return weightOf(address);
    }
    const isLast =
      unassigned.delete(`${address} ${number}`) && ![...unassigned].some((key) => key.startsWith(address));
    return isLast ? "the last that lacked addresses" : "";
  }

  return (message) => {
    const found = foundDevice.exec(message)?.[1];
    if (found !== undefined) {
      major ??= new Set();
      if (major.size < maxDevices && majorDevice.test(message)) major.add(found);
      return "";
    }
    if (message.includes(": BAR ")) {
      const match = bar.exec(message);
      return match === null ? "" : ofBar(match);
    }
    const blocked = /^(?:DMAR|AMD-Vi)/.test(message) ? blockedDevice.exec(message)?.[1] : undefined;
    return blocked === undefined ? "" : weightOf(/^\w{4}:/.test(blocked) ? blocked : `0000:${blocked}`);
  };
}
