// Command progress shows the defect of ../progress.md without the simulator. Give it the client address of an etcd
// that is yours to write to. It exits with code 1 if it has seen the defect.
package main

import (
	"context"
	"log"
	"os"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

func main() {
	if log.SetFlags(0); len(os.Args) != 2 {
		log.Print("usage: progress HOST:PORT")
		os.Exit(2)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	conn := must(grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithStaticStreamWindowSize(1<<16)))
	put := func(key string, size int) int64 {
		return must(pb.NewKVClient(conn).Put(ctx, &pb.PutRequest{Key: []byte(key), Value: make([]byte, size)})).Header.Revision
	}
	stream := must(pb.NewWatchClient(conn).Watch(ctx))
	send := func(r *pb.WatchRequest) { must(r, stream.Send(r)) }
	create := func(id int64, key string, start int64) {
		send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{WatchId: id, Key: []byte(key), StartRevision: start}}})
	}

	old := put("quiet", 1)
	create(1, "busy", 0)
	must(stream.Recv())
	for range 30 { // the client does not read, so the responses queue up in the server
		put("busy", 50_000)
	}
	send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}})
	create(2, "quiet", old)
	time.Sleep(time.Second)

	for created := false; ; {
		switch r := must(stream.Recv()); {
		case r.WatchId == 2 && r.Created:
			created = true
		case r.WatchId == -1 && created:
			log.Fatalf("watch 2 was created, and then told of progress up to revision %d. Its event of revision %d had not come.", r.Header.Revision, old)
		case r.WatchId == 2:
			log.Print("watch 2 got its event in time")
			return
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Print(err)
		os.Exit(2)
	}
	return value
}
