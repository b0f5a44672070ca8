#!/usr/bin/env bash
# Three emulated hosts with Soft-RoCE, each with an agent from dist/, and servers at native speed.
# Guest gpu-N has the management address 10.0.0.N, and RDMA devices rail1 and rail2 at 10.0.1.N and 10.0.2.N.
# The processes and the network exist only in private namespaces, which end with the caller of `run`.
usage="Usage: cluster.sh DIRECTORY COMMAND
  run [SERVERS]            run the cluster in the foreground, with its logs in DIRECTORY (default: 1 server)
  ringrift ARGUMENT...     run the CLI against the servers
  guest NODE COMMANDS      run shell commands in a guest, such as gpu-1
  throttle NODE RAIL RATE  limit the traffic into a port, such as: gpu-2 1 300kbit
  drop NODE RAIL PERCENT   drop a share of the RDMA packets into a port; PERCENT is a divisor of 100
  heal                     remove all throttling and packet loss
  kill-leader              kill the leader with SIGKILL, and print its ID
  stop                     stop the cluster"
set -euo pipefail
[ $# -ge 2 ] || { echo "$usage" >&2; exit 2; }
here=$(dirname "$(realpath "$0")")
repository=$(realpath "$here/../../..")
directory=$(realpath -m "$1")
kernel=${XDG_CACHE_HOME:-$HOME/.cache}/ringrift-programs/soft-roce-kernel
export PATH=$repository/node_modules/.bin:$PATH:/usr/sbin
# The links are slower than the emulator, so that bandwidth does not depend on the machine's load.
link_rate=1mbit
modules=(virtio_ring virtio virtio_pci_legacy_dev virtio_pci_modern_dev virtio_pci failover net_failover virtio_net
  crc32_generic udp_tunnel ip6_udp_tunnel ib_core ib_uverbs rdma_rxe)

download_kernel() (
  mkdir -p "$(dirname "$kernel")"
  work=$(mktemp -d "$kernel.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  apt-get -qq -o Acquire::Retries=3 \
    download "$(apt-cache depends linux-image-amd64 | awk '/Depends/ { print $2 }')"
  patterns=("${modules[@]/#/*/}")
  mkdir files
  dpkg-deb --fsys-tarfile ./*.deb | tar -C files -x --transform 's,.*/,,' --wildcards '*/vmlinuz*' "${patterns[@]/%/.ko}"
  mv -T files "$kernel" || [ -d "$kernel" ]
)

create_initramfs() {
  local root=$directory/memory/root program
  mkdir -p "$root"/{bin,dev,proc,sys,run,tmp,root,modules,usr/bin,opt/ringrift,etc/ringrift}
  cp "$here/guest-init.sh" "$root/init"
  cp "$kernel"/*.ko "$root/modules"
  printf '%s\n' "${modules[@]}" >"$root/modules/order"
  cp /bin/busybox "$root/bin"
  for program in /usr/bin/{ib_write_bw,rdma,taskset} /usr/lib/*/libibverbs/librxe-*.so "$node"; do
    ldd "$program" | grep -o '/[^ ]*' | xargs cp -L --parents -t "$root"
    [ "$program" = "$node" ] || cp -L --parents "$program" "$root"
  done
  cp "$node" "$root/usr/bin/node"
  cp --parents /etc/libibverbs.d/rxe.driver "$root"
  cp -r "$repository"/{dist,package.json} "$root/opt/ringrift"
  cp "$directory/mesh.keys" "$root/etc/ringrift"
  echo root:x:0:0::/root:/bin/sh >"$root/etc/passwd"
  printf '%s\n' 'dcgm: { enabled: false }' 'nccl: { enabled: false }' 'tests: [{ name: hostname, command: [hostname] }]' \
    >"$root/etc/ringrift/maintenance.yaml"
  (cd "$root" && find . | cpio --quiet -o -H newc) >"$directory/memory/initramfs"
  rm -r "$root"
}

limit() { tc qdisc replace dev "$1" root tbf rate "$2" burst 8k limit 2m; }

heal() {
  nft 'add table bridge faults; add chain bridge faults ports { type filter hook forward priority 0; }'
  nft flush table bridge faults
  for port in gpu-{1,2,3}.{1,2}; do limit "$port" $link_rate; done
}

create_network() {
  ip link set lo up
  for net in 0 1 2; do
    ip link add "switch$net" up type bridge
    for port in gpu-{1,2,3}.$net; do
      ip tuntap add "$port" mode tap
      ip link set "$port" master "switch$net" up
    done
  done
  ip address add 10.0.0.254/24 dev switch0
  heal
  # A guest's clock starts up to 1 s behind, which would be a fault. This responds at the start of the next second.
  # shellcheck disable=SC2016
  LC_ALL=C busybox nc -ll -p 37 -e /bin/bash -c \
    'sleep "0.$(printf %06d $((999999 - 10#${EPOCHREALTIME#*.})))"; printf "%.0f\n" $EPOCHREALTIME' &
}

start_server() {
  # The empty PATH hides this machine's Slurm commands.
  PATH=/nonexistent RINGRIFT_NODE_ID=server-$1 RINGRIFT_HEALTH_SERVER_HOST=10.0.0.254 RINGRIFT_HEALTH_SERVER_PORT=$((8800 + $1)) \
    RINGRIFT_DATA_DIR=$directory/memory/server-$1 RINGRIFT_MESH_KEY_FILE=$directory/mesh.keys RINGRIFT_LOG_LEVEL=info \
    "$node" "$repository/dist/ringrift-health-server.js" &>"$directory/server-$1.log" &
  echo $! >"$directory/memory/server-$1.pid"
}

start_guest() {
  local cards=()
  for net in 0 1 2; do
    cards+=(-netdev "tap,id=net$net,ifname=gpu-$1.$net,script=no,downscript=no"
      -device "virtio-net-pci,netdev=net$net,romfile=,mac=52:54:00:00:0$net:0$1")
  done
  local options=("node=$1" "servers=$RINGRIFT_SERVERS" console=ttyS0 quiet)
  # These only save emulation time.
  options+=(mitigations=off nokaslr norandmaps nowatchdog init_on_alloc=0 tsc=reliable no_timer_check cryptomgr.notests
    audit=0 lsm=yama "initcall_blacklist=tracer_init_tracefs,trace_eval_init,ftrace_check_for_weak_functions")
  qemu-system-x86_64 -accel tcg -cpu Westmere -m 1024 -nodefaults -display none -serial "file:$directory/gpu-$1.log" \
    -kernel "$kernel"/vmlinuz* -initrd "$directory/memory/initramfs" -append "${options[*]}" "${cards[@]}" &
}

use_servers() {
  RINGRIFT_SERVERS=$(<"$directory/servers")
  export RINGRIFT_SERVERS RINGRIFT_API_TOKEN_FILE=$directory/api.token
}

ringrift() { use_servers && RINGRIFT_CONFIG=/dev/null node "$repository/dist/ringrift.js" "$@"; }

# The guest's shell reads from the socket. Its last line is the exit code.
guest() {
  exec 3<>"/dev/tcp/10.0.0.${1#gpu-}/23"
  printf '(%s\n) </dev/null 2>&1; echo "@exit $?"; exit\n' "$2" >&3
  while IFS= read -r line <&3; do
    if [[ $line =~ ^(.*)@exit\ ([0-9]+)$ ]]; then printf %s "${BASH_REMATCH[1]}" && return "${BASH_REMATCH[2]}"; fi
    printf '%s\n' "$line"
  done
  echo "Failed to run the commands: invalid syntax, or the guest stopped" >&2
  return 255
}

case $2 in
  run)
    [ -d "$kernel" ] || download_kernel
    mkdir -p "$directory/memory"
    echo $$ >"$directory/pid"
    exec setpriv --pdeathsig KILL unshare --net --pid --mount-proc --kill-child "$0" "$1" init "${3:-1}" ;;
  init)
    [ $$ = 1 ] || { echo "Use the run command, which creates the namespaces." >&2; exit 2; }
    trap exit INT TERM
    umask 022
    mount -t tmpfs none "$directory/memory"
    node=$(node -p process.execPath)
    (umask 077 && echo "k1:$(head -c 32 /dev/urandom | base64)" >"$directory/mesh.keys" && mcookie >"$directory/api.token")
    seq -s, -f 'ws://10.0.0.254:%g/mesh' 8801 $((8800 + $3)) >"$directory/servers"
    use_servers
    create_initramfs
    create_network
    for server in $(seq "$3"); do start_server "$server"; done
    for guest in 1 2 3; do start_guest $guest; done
    wait ;;
  ringrift | guest | throttle | drop | heal | kill-leader | stop)
    init=$(pgrep --parent "$(<"$directory/pid")" --full ' init [0-9]+$') ||
      { echo "No cluster is running in $directory." >&2; exit 2; }
    [ "$2" != stop ] || exec kill -KILL "$init"
    [ "/proc/$init/ns/net" -ef /proc/self/ns/net ] || exec nsenter --target "$init" --net "$0" "$@" ;;&
  ringrift | guest | heal) "${@:2}" ;;
  throttle) limit "$3.$4" "$5" ;;
  # Evenly spaced losses are more repeatable than random ones.
  drop) nft add rule bridge faults ports oifname "$3.$4" udp dport 4791 numgen inc mod $((100 / $5)) == 0 drop ;;
  kill-leader)
    leader=$(ringrift status --json | node -p 'JSON.parse(fs.readFileSync(0)).cluster.leaderId')
    nsenter --target "$init" --pid kill -KILL "$(<"/proc/$init/root$directory/memory/$leader.pid")"
    echo "$leader" ;;
  *) echo "$usage" >&2; exit 2 ;;
esac
