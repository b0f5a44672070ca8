#!/usr/bin/env bash
# A real Kubernetes with the nodes gpu-1 and gpu-2, in namespaces and control groups of its own. Its network has no way out, and
# nothing of it is left when it ends. As root, with control groups of version 1, and with kubelet and its like in PATH:
#   cluster.sh FOLDER run IMAGE...      prints "ready", and runs until SIGTERM. An IMAGE is an archive that each node gets.
#   cluster.sh FOLDER on NODE CMD...    a command on a node, with KUBECONFIG set
set -euo pipefail
self=$(realpath "$0") state=$(realpath -m "$1") mode=$2
shift 2
api=10.96.0.1 dns=10.85.1.1
export KUBECONFIG=$state/admin.conf

# Runs this script as the first process of a new host. Its number stands in NAME.pid.
new_host() {
  local group=$1 name=$2 tree file
  shift 2
  for tree in /sys/fs/cgroup/*/; do
    mkdir -p "$tree$group"
    for file in cpuset.mems cpuset.cpus; do [ ! -e "$tree$file" ] || cat "$tree$file" >"$tree$group/$file"; done
    [ ! -e "${tree}cpuset.cpus" ] || echo 1 >"$tree$group/cgroup.clone_children"
  done
  (
    for tree in /sys/fs/cgroup/*/; do echo "$BASHPID" >"$tree$group/cgroup.procs"; done
    exec unshare --fork --kill-child --pid --mount --net --uts --ipc --cgroup "$self" "$state" "$@"
  ) </dev/null &
  host=$!
  until pgrep --parent "$host" >"$state/$name.pid"; do sleep 0.1; done
}

# Gives a new host its own name, processes, control groups, folders, and a bridge for the pods of 10.85.NUMBER.0/24.
boot() {
  local number=$1 trees tree folder
  mount -t proc proc /proc
  hostname "gpu-$number"
  trees=$(find /sys/fs/cgroup -mindepth 1 -maxdepth 1 -type d -printf '%f\n')
  mount -t tmpfs tmpfs /sys/fs/cgroup
  for tree in $trees; do
    mkdir "/sys/fs/cgroup/$tree"
    case $tree in
      unified) mount -t cgroup2 cgroup2 "/sys/fs/cgroup/$tree" ;;
      systemd) mount -t cgroup -o none,name=systemd cgroup "/sys/fs/cgroup/$tree" ;;
      *) mount -t cgroup -o "$tree" cgroup "/sys/fs/cgroup/$tree" ;;
    esac
  done
  for folder in /run /var/lib /var/log; do mount -t tmpfs -o mode=755 tmpfs "$folder"; done
  mount --make-rshared /
  ip link set lo up
  ip link add cni0 type bridge
  ip address add "10.85.$number.1/24" dev cni0
  ip link set cni0 up
  echo 1 >/proc/sys/net/ipv4/ip_forward
}

start() { "$@" >"$state/$(hostname)-$1.log" 2>&1 & }

start_node() {
  local number=$1 image
  shift
  mkdir -p /run/node/cni
  cat >/run/node/cni/10-bridge.conflist <<JSON
{ "cniVersion": "0.4.0", "name": "pods", "plugins": [{ "type": "bridge", "bridge": "cni0", "isGateway": true, "hairpinMode": true,
  "ipam": { "type": "host-local", "ranges": [[{ "subnet": "10.85.$number.0/24" }]], "routes": [{ "dst": "0.0.0.0/0" }] } }] }
JSON
  cat >/run/node/containerd.toml <<TOML
version = 2
disabled_plugins = ["io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs", "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
# Root may lack CAP_SYS_RESOURCE. Then no pod may lower its oom_score_adj.
restrict_oom_score_adj = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "/run/node/cni" }
TOML
  cat >/run/node/kubelet.yaml <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
failCgroupV1: false
authentication: { x509: { clientCAFile: $state/ca.crt } }
clusterDNS: [$dns]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: /run/node/plugins
failSwapOn: false
localStorageCapacityIsolation: false
evictionHard: { memory.available: 100Mi }
imageGCHighThresholdPercent: 100
YAML
  start containerd --config /run/node/containerd.toml
  until ctr version >/dev/null 2>&1; do sleep 0.1; done
  for image in "$@"; do ctr --namespace k8s.io images import "$image" >/dev/null; done
  until kubectl get --raw /readyz >/dev/null 2>&1; do sleep 0.2; done
  start kubelet --config=/run/node/kubelet.yaml --kubeconfig="$KUBECONFIG" --node-ip="10.85.$number.1"
}

make_certificates() {
  local key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
  openssl req -x509 "${key[@]}" -days 2 -subj /CN=authority -keyout ca.key -out ca.crt
  sign() {
    openssl req "${key[@]}" -subj "$2" -keyout "$1.key" | openssl x509 -req -CA ca.crt -CAkey ca.key -CAcreateserial -days 2 -out "$1.crt" -extfile <(echo "$3")
  }
  sign api /CN=api "subjectAltName=IP:$api"
  sign admin /O=system:masters/CN=admin basicConstraints=CA:FALSE
  cat >"$KUBECONFIG" <<YAML
apiVersion: v1
kind: Config
current-context: test
contexts: [{ name: test, context: { cluster: test, user: admin } }]
clusters: [{ name: test, cluster: { server: "https://$api", certificate-authority: $state/ca.crt } }]
users: [{ name: admin, user: { client-certificate: $state/admin.crt, client-key: $state/admin.key } }]
YAML
  chmod 600 "$KUBECONFIG"
}

# All but the API server. They serve both nodes.
start_controllers() {
  local own=(--kubeconfig="$KUBECONFIG" --leader-elect=false --bind-address=127.0.0.1)
  start kube-controller-manager "${own[@]}" --service-account-private-key-file=api.key --root-ca-file=ca.crt "--controllers=*,-node-ipam-controller"
  start kube-scheduler "${own[@]}"
  printf 'cluster.local:53 {\n  bind %s\n  kubernetes cluster.local {\n    kubeconfig %s test\n  }\n}\n' $dns "$KUBECONFIG" >Corefile
  start coredns -conf Corefile
  start kube-proxy --kubeconfig="$KUBECONFIG" --cluster-cidr=10.85.0.0/16 --conntrack-max-per-core=0 --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0
}

# Unlike hostPath, a volume of the kind "local" lets a pod's fsGroup write.
volumes() {
  local i
  echo "{ apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer,
    metadata: { name: test, annotations: { storageclass.kubernetes.io/is-default-class: 'true' } } }"
  for i in {1..30}; do
    mkdir -p "$state/volumes/$i"
    echo "---
{ apiVersion: v1, kind: PersistentVolume, metadata: { name: volume-$i }, spec: { capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], storageClassName: test,
  local: { path: $state/volumes/$i }, nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/os, operator: Exists }] }] } } } }"
  done
}

case $mode in
  on)
    node=$1
    shift
    enter=(--mount --net --pid --uts --ipc --cgroup --wdns="$PWD")
    [ "$node" = gpu-1 ] || set -- nsenter --target "$(cat "$state/$node.pid")" "${enter[@]}" "$@"
    exec nsenter --target "$(cat "$state/gpu-1.pid")" "${enter[@]}" "$@"
    ;;
  run)
    [ ! -e /sys/fs/cgroup/cgroup.controllers ] || { echo "cluster.sh needs control groups of version 1" >&2; exit 1; }
    mkdir -p "$state"
    group=ringrift-test-$$
    clean() {
      # The first process of a host takes all others with it. Their groups are busy until the last one is gone.
      kill -KILL "$host" 2>/dev/null || true
      for _ in {1..150}; do
        find /sys/fs/cgroup/*/"$group" -depth -type d -exec rmdir {} + 2>/dev/null || true
        compgen -G "/sys/fs/cgroup/*/$group" >/dev/null || break
        sleep 0.2
      done
    }
    trap clean EXIT
    trap 'exit 0' TERM INT
    new_host "$group" gpu-1 first "$@"
    wait "$host"
    ;;
  first)
    boot 1
    cd "$state"
    make_certificates 2>/dev/null
    # The API server itself listens at the address of the Service "kubernetes".
    ip address add $api/32 dev lo
    ip route add default via 10.85.1.1
    new_host second gpu-2 second "$@"
    ip link add wire type veth peer name wire netns "$(cat gpu-2.pid)"
    ip address add 10.84.0.1/30 dev wire
    ip link set wire up
    ip route add 10.85.2.0/24 via 10.84.0.2
    start etcd --data-dir /var/lib/etcd
    start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --secure-port=443 --advertise-address=10.85.1.1 --service-cluster-ip-range=10.96.0.0/16 \
      --tls-cert-file=api.crt --tls-private-key-file=api.key --client-ca-file=ca.crt --authorization-mode=RBAC --allow-privileged \
      --service-account-issuer=https://kubernetes.default.svc --service-account-signing-key-file=api.key --service-account-key-file=api.crt \
      --kubelet-client-certificate=admin.crt --kubelet-client-key=admin.key --kubelet-preferred-address-types=InternalIP
    start_node 1 "$@"
    start_controllers
    { echo ---; volumes; } | kubectl create --filename - >/dev/null
    until kubectl wait --for=condition=Ready node/gpu-1 node/gpu-2 --timeout=5s >/dev/null 2>&1 &&
      [ "$(kubectl get nodes --output 'jsonpath={..taints}')" = "" ]; do sleep 0.5; done
    echo ready
    wait
    ;;
  second)
    boot 2
    until ip link set wire up 2>/dev/null; do sleep 0.1; done
    ip address add 10.84.0.2/30 dev wire
    ip route add default via 10.84.0.1
    start_node 2 "$@"
    wait
    ;;
esac
