// Command progress shows the defect of ../progress.md without the simulator. Give it the client address of an etcd
// that is yours to write to. The exit code is 1 if the defect shows, 0 if it is absent, and 2 if the program cannot tell.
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
	for range 10 { // the server chooses at random between its two channels
		try(ctx, conn)
	}
	log.Print(`cannot tell: "created" has not overtaken the notification in any try`)
	os.Exit(2)
}

// try ends the program if it has a verdict.
func try(ctx context.Context, conn *grpc.ClientConn) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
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
	put("busy", 1) // the server gets this request after those two

	for created := false; ; {
		switch r := must(stream.Recv()); {
		case r.WatchId == 2 && r.Created:
			created = true
		case r.WatchId == -1 && created:
			log.Fatalf("watch 2 was created, and then told of progress up to revision %d. Its event of revision %d had not come.", r.Header.Revision, old)
		case r.WatchId == -1:
			return
		case r.WatchId == 2:
			log.Print("watch 2 got its event before any notification")
			os.Exit(0)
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
