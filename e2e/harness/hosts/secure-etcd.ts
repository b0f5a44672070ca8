/**
 * Shell commands for an isolated test host that start an etcd with mutual TLS and authentication. They leave the manual's
 * `ca.pem`, `client.pem`, `client-key.pem` and `password` in the working directory. The user `reader` lacks write access.
 */
export function secureEtcd(url: string): string {
  return `
    umask 077
    key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    openssl req -x509 $key -subj /CN=ca -keyout ca-key.pem -out ca.pem
    for name in etcd client; do
      openssl req $key -subj /O=$name -keyout $name-key.pem |
        openssl x509 -req -CA ca.pem -CAkey ca-key.pem -out $name.pem -extfile <(echo subjectAltName=IP:${new URL(url).hostname})
    done
    openssl rand -hex 12 >password
    setsid etcd --listen-client-urls ${url} --advertise-client-urls ${url} --listen-peer-urls http://127.0.0.1:12380 \\
      --cert-file etcd.pem --key-file etcd-key.pem --client-cert-auth --trusted-ca-file ca.pem </dev/null >etcd.log 2>&1 &
    echo $! >etcd.pid
    ctl="etcdctl --endpoints ${url} --cacert ca.pem --cert client.pem --key client-key.pem --command-timeout 60s --dial-timeout 60s"
    for grant in root:readwrite ringrift:readwrite reader:read; do
      name=\${grant%:*}
      $ctl role add $name
      $ctl role grant-permission $name --prefix \${grant#*:} /ringrift/ringrift/
      $ctl user add $name --interactive=false <password
      $ctl user grant-role $name $name
    done
    $ctl auth enable`;
}

/** Replaces the manual's example endpoints. */
export function withEndpoint(commands: string, url: string): string {
  return commands.replace(/https:\/\/10\.0\.1\.1:\S+:2379/, url).trim();
}
