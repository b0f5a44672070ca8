import type { MemberView } from "@ringrift/mesh";

export function quietMember(id: string, role: MemberView["role"], isAlive = true): MemberView {
  return {
    id,
    role,
    link: isAlive ? "alive" : "down",
    lastSeenSeconds: isAlive ? 0 : 5,
    reason: "",
    unreachableFrom: [],
    version: "test",
  };
}
