# Starts a node of etcd. The first port is for the other nodes, and the second one for clients.
# Usage: node.sh MODE TLS_DIR ID DIR ADDRESS CLIENT_ADDRESS ANNOUNCED ID=URL... [--FLAG OF ETCD...]
# MODE: plaintext; both, on the same port; tls
mode=$1 tls=$2 id=$3 dir=$4 address=$5 clients=$6 announced=$7
shift 7
cluster=$id=http://$announced
while [ $# -gt 0 ] && [ "${1#-}" = "$1" ]; do
  cluster=$cluster,$1
  shift
done
case $mode in
  plaintext) urls=http://$clients ;;
  both) urls=http://$clients,https://$clients ;;
  tls) urls=https://$clients ;;
  *) echo "node.sh: invalid mode $mode: expected plaintext, both or tls" >&2; exit 2 ;;
esac
[ "$mode" = plaintext ] || set -- "$@" --cert-file "$tls/node.crt" --key-file "$tls/node.key"
# Without this, etcd 3.4 refuses to start on arm64.
case $(uname -m) in aarch64 | arm64) export ETCD_UNSUPPORTED_ARCH=arm64 ;; esac
exec etcd --name "$id" --data-dir "$dir" --logger zap \
  --listen-peer-urls "http://$address" --initial-advertise-peer-urls "http://$announced" \
  --listen-client-urls "$urls" --advertise-client-urls "${urls##*,}" \
  --initial-cluster "$cluster" "$@"
