#!/bin/busybox sh
# shellcheck shell=dash disable=SC2154
# The first process of a guest. The kernel's command line sets $node and $servers.
/bin/busybox --install -s /bin
export PATH=/usr/bin:/bin HOME=/root
mount -t proc none /proc
mount -t sysfs none /sys
mount -t devtmpfs none /dev
hostname "gpu-$node"
while read -r module; do insmod "/modules/$module.ko"; done </modules/order
ip link set lo up
for net in 0 1 2; do
  # Without IPv6, the GID indexes are the same on every port.
  echo 1 >"/proc/sys/net/ipv6/conf/eth$net/disable_ipv6"
  ip address add "10.0.$net.$node/24" dev "eth$net"
  ip link set "eth$net" up
done
ip route add default via 10.0.0.254
nc 10.0.0.254 37 | { read -r now && date -s "@$now"; }
for rail in 1 2; do rdma link add "rail$rail" type rxe netdev "eth$rail"; done
ulimit -l unlimited
nc -ll -p 23 -e sh &

export RINGRIFT_NODE_ID="gpu-$node" RINGRIFT_SERVERS="$servers" RINGRIFT_MESH_KEY_FILE=/etc/ringrift/mesh.keys
export RINGRIFT_LOG_LEVEL=info NODE_COMPILE_CACHE=/tmp/compile-cache
while :; do
  node /opt/ringrift/dist/ringrift-node-agent.js
  sleep 1
done
