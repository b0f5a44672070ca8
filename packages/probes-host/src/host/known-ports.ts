// core: pure
import type { HostParts } from "@ringrift/probe-kit";
import type { KnownPart, Part, ShortPart } from "@ringrift/probe-kit/internal";

export function knownPorts(parts: HostParts): readonly KnownPart[] {
  return [...parts.known("infiniband"), ...parts.known("further-port")];
}

/**
 * Takes the RDMA ports as they are. Older agents would miss those that they do not reach, so these are saved as a kind of their own.
 * A port stays in its kind: else it could stand in for one that is gone.
 */
export function updatePorts(
  parts: HostParts,
  seen: readonly Part[],
  unreached: ReadonlySet<string>,
  isReplaced: (part: KnownPart) => boolean,
): readonly ShortPart[] {
  const first = new Set(parts.known("infiniband").map(({ id }) => id));
  const further = new Set([...unreached, ...parts.known("further-port").map(({ id }) => id)]);
  const isFurther = ({ id }: Part): boolean => further.has(id) && !first.has(id);
  return [
    ...parts.update(
      "infiniband",
      seen.filter((port) => !isFurther(port)),
      isReplaced,
    ),
    ...parts.update("further-port", seen.filter(isFurther), (port) => first.has(port.id) || isReplaced(port)),
  ];
}
