#!/bin/sh
# Builds the addon, replays the counterexample, and runs the witness. Exits with 0 if both show the bug.
# Usage, in a built clone: confirm.sh [DIRECTORY]. The directory keeps the addon for the next run.
set -eu

PACKAGE=better-sqlite3-multiple-ciphers
VERSION=12.11.1

here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../../../.." && pwd)
work=${1:-$root/dist/stores/sqlite3mc}
headers=$(node -p "path.resolve(process.execPath, '../../include/node')")

fail() { echo "confirm.sh: $1" >&2; exit "$2"; }

check_tools() {
  for program in npm gcc g++ strace; do
    command -v "$program" > /dev/null || fail "expected $program on the PATH, found none" 2
  done
  [ -f "$headers/node.h" ] || fail "expected the headers of Node in $headers, found none" 2
  [ -f "$root/dist/conformance/cli/main.js" ] || fail "expected a built clone; run npm ci in $root" 2
}

# npm install would download a prebuilt binary. The compiler needs minutes for the cipher AEGIS, or for optimisation.
build_addon() {
  echo "building $PACKAGE $VERSION from its source"
  tar -xzf "$(npm pack --silent "$PACKAGE@$VERSION")"
  gcc -O0 -w -fPIC -c -DNDEBUG -DHAVE_CIPHER_AEGIS=0 -DSQLITE_ENABLE_COLUMN_METADATA -DSQLITE_THREADSAFE=2 \
    -DSQLITE_DQS=0 -DSQLITE_DEFAULT_CACHE_SIZE=-16000 -DSQLITE_USER_AUTHENTICATION=0 -DHAVE_USLEEP=1 \
    package/deps/sqlite3/sqlite3.c -o sqlite3.o
  g++ -O0 -w -fPIC -c -std=c++20 -DNDEBUG -DNODE_GYP_MODULE_NAME=better_sqlite3 -DBUILDING_NODE_EXTENSION \
    -I"$headers" -Ipackage/deps/sqlite3 package/src/better_sqlite3.cpp -o addon.o
  g++ -shared -Wl,-Bsymbolic addon.o sqlite3.o -o addon.node
  echo "$build" > built-for
}

# A replay also exits with 1 for any other failure, so its message must be that of the bug.
replay_counterexample() {
  code=0
  node "$root/dist/conformance/cli/main.js" replay Q1.json --slow 10 -- node store.mjs > replay.txt 2>&1 || code=$?
  cat replay.txt
  if [ "$code" != 1 ] || ! tr -s ' \n' ' ' < replay.txt | grep -q 'no key opens the database'; then
    fail "expected Q1.json to fail with \"no key opens the database\", got exit code $code and the output above" 1
  fi
}

check_tools
mkdir -p "$work/node_modules"
cd "$work"
build="$VERSION $(node -p 'process.versions.modules')"
if [ ! -f built-for ] || [ "$(cat built-for)" != "$build" ]; then build_addon; fi
cp "$here"/*.mjs "$here/Q1.json" .
ln -sfn "$root" node_modules/cutcheck
replay_counterexample
node witness.mjs
echo 'Q1 is confirmed by its counterexample and by its witness'
