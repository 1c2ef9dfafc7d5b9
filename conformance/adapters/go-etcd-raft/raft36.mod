// For the tests of etcdkit on raft v3.6: go test -modfile raft36.mod -tags raft36 ./etcdkit
module cutcheck/etcdraft

go 1.23

require (
	cutcheck/adapters v0.0.0
	go.etcd.io/raft/v3 v3.6.0
)

require (
	github.com/gogo/protobuf v1.3.2 // indirect
	github.com/golang/protobuf v1.5.4 // indirect
	google.golang.org/protobuf v1.33.0 // indirect
)

replace cutcheck/adapters => ../
