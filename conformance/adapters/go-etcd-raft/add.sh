#!/bin/sh
# Copies the package etcdkit into the current folder, beside the kit of `cutcheck init go`.
# Run it again after you have updated the kit or etcd's raft.
set -eu
from=$(dirname "$0")/etcdkit

fail() {
  echo "add.sh: $1" >&2
  exit 1
}

[ -f cutcheck/serve.go ] || fail "expected the Go kit in ./cutcheck: run this in the folder of your adapter"
[ -f cutcheck/batch.go ] || fail "expected the Stage 6E kit of 0.14.0 or later in ./cutcheck: update it"
[ ! -e etcdkit ] || [ -f etcdkit/hold.go ] || fail "./etcdkit exists, and is no copy of this package: move it away"
kit=$(go list ./cutcheck)
version=$(go list -m -f '{{.Version}}' go.etcd.io/raft/v3 2>/dev/null) || version=none
case $version in
  v3.6.*) variant=raft36.go ;;
  v3.7.*) variant=raft37.go ;;
  *) fail "expected go.etcd.io/raft/v3 at v3.6 or v3.7 in go.mod, got $version: go get go.etcd.io/raft/v3@v3.7.0" ;;
esac

mkdir -p etcdkit
for file in apply.go hold.go node.go rawnode.go steps.go; do
  sed "s|cutcheck/adapters/go-kit|$kit|" "$from/$file" >"etcdkit/$file"
done
# Without its build constraint, which is the first two lines.
sed -e 1,2d -e "s|cutcheck/adapters/go-kit|$kit|" "$from/$variant" >etcdkit/version.go
echo "Added $(dirname "$kit")/etcdkit, for raft $version."
