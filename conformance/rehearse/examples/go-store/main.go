// Command go-store is a small replicated store, as an example for "cutcheck rehearse". It runs etcd's Raft library, has log entries and a protocol
// of its own, and encrypts its log from a cutover on.
//
//	go-store -id n1 -listen 127.0.0.1:7001 -dir data/n1 -key key n2=127.0.0.1:7002 n3=127.0.0.1:7003
//
//	PUT  /keys/NAME   stores the body          GET /keys/NAME   returns the value; 404: there is none
//	POST /cutover     encrypts later entries   GET /leader      returns the id of the leader; n0: unknown
//	PUT  /leader/ID   transfers leadership
//
// This file has the protocol. store.go has the replica, log.go the log with the cutover and the cipher.
package main

import (
	"encoding/gob"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strconv"
	"strings"

	"go.etcd.io/raft/v3/raftpb"
)

func main() {
	name := flag.String("id", "", "id of this node: n and a number")
	listen := flag.String("listen", "", "address of this node")
	dir := flag.String("dir", "", "directory for its data")
	keyFile := flag.String("key", "", "file with the 32 bytes of the key, the same for all nodes")
	flag.Parse()

	key, err := os.ReadFile(*keyFile)
	check(err)
	id := numberOf(*name)
	members, addresses, peers := []uint64{id}, map[uint64]string{}, map[uint64]chan raftpb.Message{}
	for _, arg := range flag.Args() {
		name, address, _ := strings.Cut(arg, "=")
		peer := numberOf(name)
		members, addresses[peer], peers[peer] = append(members, peer), address, make(chan raftpb.Message, 1024)
		go sendAll(address, peers[peer])
	}
	s := openStore(id, openLog(*dir, key, members), peers)
	go s.run()

	// onLeader serves a call on the leader. A follower forwards it, once.
	onLeader := func(call string, handle func(r *http.Request) (status int, text string)) {
		http.HandleFunc(call, func(w http.ResponseWriter, r *http.Request) {
			if leader := s.leader(); leader == id {
				status, text := handle(r)
				w.WriteHeader(status)
				io.WriteString(w, text)
			} else if leader != 0 && r.Header.Get("Passed-On") == "" {
				r.Header.Set("Passed-On", "1")
				httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: addresses[leader]}).ServeHTTP(w, r)
			} else {
				http.Error(w, "there is no leader", http.StatusServiceUnavailable)
			}
		})
	}
	onLeader("PUT /keys/{name}", func(r *http.Request) (int, string) {
		value, err := io.ReadAll(r.Body)
		if err != nil {
			return http.StatusBadRequest, err.Error()
		}
		return s.propose(opPut + r.PathValue("name") + "\x00" + string(value))
	})
	onLeader("GET /keys/{name}", func(r *http.Request) (int, string) { return s.propose(opGet + r.PathValue("name")) })
	onLeader("POST /cutover", func(*http.Request) (int, string) { return s.propose(opCutover) })
	onLeader("PUT /leader/{id}", func(r *http.Request) (int, string) {
		s.do(func() { s.raft.TransferLeader(numberOf(r.PathValue("id"))) })
		return http.StatusOK, ""
	})
	http.HandleFunc("GET /leader", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, "n%d\n", s.leader()) })
	http.HandleFunc("POST /raft", func(_ http.ResponseWriter, r *http.Request) {
		for messages := gob.NewDecoder(r.Body); ; {
			var message raftpb.Message
			if messages.Decode(&message) != nil {
				return
			}
			s.do(func() { _ = s.raft.Step(message) }) // Raft ignores what is out of date
		}
	})
	log.Fatal(http.ListenAndServe(*listen, nil))
}

// numberOf returns the Raft id of a node, or 0 for none.
func numberOf(id string) uint64 {
	number, _ := strconv.ParseUint(strings.TrimPrefix(id, "n"), 10, 64)
	return number
}

// sendAll streams messages to a peer in one long request, and reconnects if that breaks. Raft resends lost messages.
func sendAll(address string, messages <-chan raftpb.Message) {
	for {
		body, writer := io.Pipe()
		go func() {
			if response, err := http.Post("http://"+address+"/raft", "application/octet-stream", body); err == nil {
				response.Body.Close()
			}
			body.Close()
		}()
		for encoder := gob.NewEncoder(writer); encoder.Encode(<-messages) == nil; {
		}
	}
}

// check exits on an error: a node that cannot trust its files must not continue.
func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
