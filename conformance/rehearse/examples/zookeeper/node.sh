# Starts a server of ZooKeeper. Usage: node.sh MODE TLS_DIR ID DIR ADDRESS ELECTION_ADDRESS CLIENT_PORT ID=ADDRESS,ELECTION_ADDRESS...
# MODE: plaintext; accept-both; send-tls, which still accepts both; only-tls
mode=$1 tls=$2 id=$3 dir=$4 port=$7
own=$3=$5,$6
shift 7
case $mode in
  plaintext) send=false both=false ;;
  accept-both) send=false both=true ;;
  send-tls) send=true both=true ;;
  only-tls) send=true both=false ;;
  *) echo "node.sh: invalid mode $mode: expected plaintext, accept-both, send-tls or only-tls" >&2; exit 2 ;;
esac
echo "${id#n}" > "$dir/myid"
{
  cat <<CONF
dataDir=$dir
tickTime=1000
initLimit=10
syncLimit=5
clientPort=$port
clientPortAddress=127.0.0.1
admin.enableServer=false
4lw.commands.whitelist=srvr,conf
sslQuorum=$send
portUnification=$both
CONF
  if [ "$mode" != plaintext ]; then
    cat <<CONF
ssl.quorum.keyStore.location=$tls/node.pem
ssl.quorum.trustStore.location=$tls/ca.pem
ssl.quorum.hostnameVerification=false
CONF
  fi
  for node in "$own" "$@"; do
    addresses=${node#*=}
    name=${node%%=*}
    echo "server.${name#n}=${addresses%,*}:${addresses##*:}"
  done
} > "$dir/zoo.cfg"
# The package of Debian leaves out some of what TLS needs.
jars=/usr/share/java
exec java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dzookeeper.jmx.log4j.disable=true \
  -cp "$jars/zookeeper.jar:$jars/netty-codec.jar:$jars/netty-resolver.jar:$jars/slf4j-simple.jar" \
  org.apache.zookeeper.server.quorum.QuorumPeerMain "$dir/zoo.cfg" 2>&1
