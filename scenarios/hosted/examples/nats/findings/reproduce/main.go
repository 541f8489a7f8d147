// Command reproduce shows defects of nats-server without the simulator. It starts real servers on 127.0.0.1.
//
//	go build -o /tmp/nats-server github.com/nats-io/nats-server/v2
//	go run ./findings/reproduce /tmp/nats-server purge-keep-undone
//
// The exit code is 1 if the defect shows.
package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// Each function reports whether its defect has shown.
var defects = map[string]func(program string) bool{
	"purge-keep-undone":         purgeKeepUndone,
	"limited-messages-return":   limitedMessagesReturn,
	"compressed-block-cut":      compressedBlockCut,
	"limits-take-live-message":  limitsTakeLiveMessage,
	"replay-under-new-limits":   replayUnderNewLimits,
	"block-without-key":         blockWithoutKey,
	"shutdown-drops-consumers":  shutdownDropsConsumers,
	"confirmed-ack-forgotten":   confirmedAckForgotten,
	"restart-forgets-ids":       restartForgetsIDs,
	"interest-without-consumer": interestWithoutConsumer,
	"purge-takes-later-message": purgeTakesLaterMessage,
	"scale-up-cuts-stream":      scaleUpCutsStream,
	"skipped-id-expires-early":  skippedIDExpiresEarly,
	"zeros-fit-empty-index":     zerosFitEmptyIndex,
	"consumer-without-group":    consumerWithoutGroup,
	"removed-peer-forgotten":    removedPeerForgotten,
}

func main() {
	if len(os.Args) != 3 || defects[os.Args[2]] == nil {
		fmt.Fprintln(os.Stderr, "usage: reproduce NATS-SERVER NAME, with one of the names", slices.Sorted(maps.Keys(defects)))
		os.Exit(2)
	}
	if defects[os.Args[2]](os.Args[1]) {
		fmt.Println("the defect shows")
		os.Exit(1)
	}
	fmt.Println("the defect does not show")
}

// differAfterKill prints the messages of each server before and after a kill of the first one, and compares them.
func (c *cluster) differAfterKill() bool {
	before := c.messages()
	c.kill(0)
	c.start(0)
	after := c.messages()
	fmt.Println("messages on each server:", before, "and after a kill of the first one:", after)
	return !slices.Equal(before, after)
}

func purgeKeepUndone(program string) bool {
	c := startCluster(program, 3)
	defer c.close()
	s := c.create(jetstream.StreamConfig{Replicas: 3})
	c.publish(10)
	check(s.Purge(context.Background(), jetstream.WithPurgeKeep(3)))
	c.publish(2)
	return c.differAfterKill()
}

func limitedMessagesReturn(program string) bool {
	c := startCluster(program, 1)
	defer c.close()
	c.create(jetstream.StreamConfig{MaxMsgs: 5})
	c.publish(10)
	s := c.create(jetstream.StreamConfig{})
	for range 2 {
		check(s.Purge(context.Background(), jetstream.WithPurgeSequence(9)))
	}
	return c.differAfterKill()
}

func compressedBlockCut(program string) bool {
	c := startCluster(program, 3)
	defer c.close()
	c.create(jetstream.StreamConfig{Replicas: 3, Compression: jetstream.S2Compression, MaxBytes: 120_000}) // blocks of 32 KB
	c.publish(10)
	c.restart(0) // it makes a snapshot within the first block
	c.messages()
	c.publish(50)
	c.differAfterKill()
	c.publish(5)
	counts := c.messages()
	fmt.Println("after five more messages:", counts)
	return counts[0] != counts[1]
}

func limitsTakeLiveMessage(program string) bool {
	c := startCluster(program, 1)
	defer c.close()
	c.create(jetstream.StreamConfig{MaxMsgs: 5, MaxMsgsPerSubject: 1})
	must(c.js.Publish(context.Background(), "rare", []byte("value")))
	c.publish(5)
	return c.differAfterKill()
}

func replayUnderNewLimits(program string) bool {
	c := startCluster(program, 3)
	defer c.close()
	c.create(jetstream.StreamConfig{Replicas: 3, MaxMsgs: 5})
	c.publish(10)
	c.create(jetstream.StreamConfig{Replicas: 3})
	return c.differAfterKill()
}

// blockWithoutKey does not wait for a kill in the right millisecond. It makes the empty file that such a kill leaves.
func blockWithoutKey(program string) bool {
	c := startCluster(program, 1, "key: secret")
	defer c.close()
	c.create(jetstream.StreamConfig{})
	c.publish(10)
	c.kill(0)
	check(os.WriteFile(filepath.Join(c.dir, "n1/jetstream/APP/streams/S/msgs/2.blk"), nil, 0o600))
	c.start(0)
	first := c.messages()
	c.restart(0)
	fmt.Println("messages after the first start:", first, "and after the second:", c.messages())
	return first[0] != 10
}

// shutdownDropsConsumers stops a server at several times after its start, so that one of them is during its recovery.
func shutdownDropsConsumers(program string) bool {
	c := startCluster(program, 3)
	defer c.close()
	s := c.create(jetstream.StreamConfig{Replicas: 3})
	for delay := 100 * time.Millisecond; delay < 300*time.Millisecond; delay += 5 * time.Millisecond {
		config := jetstream.ConsumerConfig{Durable: fmt.Sprint("C", delay.Milliseconds()), Replicas: 3}
		retry(func(ctx context.Context) (jetstream.Consumer, error) { return s.CreateOrUpdateConsumer(ctx, config) })
		c.kill(0)
		c.start(0)
		time.Sleep(delay)
		c.restart(0)
		time.Sleep(time.Second)
	}
	time.Sleep(30 * time.Second) // until it looks for orphans
	var counts []uint64
	for _, u := range c.usage() {
		counts = append(counts, u.Consumers)
	}
	fmt.Println("consumers on each server:", counts)
	return counts[0] != counts[1]
}

// take fetches up to 10 messages, and returns how many acknowledgements the server has confirmed.
func take(consumer jetstream.Consumer) (count int) {
	for m := range retry(func(context.Context) (jetstream.MessageBatch, error) { return consumer.FetchNoWait(10) }).Messages() {
		check(m.DoubleAck(context.Background()))
		count++
	}
	return count
}

func confirmedAckForgotten(program string) bool {
	c := startCluster(program, 1)
	defer c.close()
	s := c.create(jetstream.StreamConfig{})
	c.publish(10)
	consumer := must(s.CreateConsumer(context.Background(), jetstream.ConsumerConfig{Durable: "C", AckWait: time.Second}))
	before := take(consumer)
	c.kill(0)
	c.start(0)
	c.messages()
	after := take(consumer)
	fmt.Println("confirmed acknowledgements:", before, "and deliveries after a kill:", after)
	return after > 0
}

func restartForgetsIDs(program string) bool {
	c := startCluster(program, 1)
	defer c.close()
	s := c.create(jetstream.StreamConfig{})
	send := func(ctx context.Context) (*jetstream.PubAck, error) {
		return c.js.Publish(ctx, "s", nil, jetstream.WithMsgID("id"))
	}
	retry(send)
	check(s.Purge(context.Background()))
	before := retry(send).Duplicate
	c.restart(0)
	c.messages()
	after := retry(send).Duplicate
	fmt.Println("the message counts as a duplicate:", before, "and after a restart:", after)
	return before && !after
}

// interestWithoutConsumer moves a stream, and publishes meanwhile. No server is killed.
func interestWithoutConsumer(program string) bool {
	c := startCluster(program, 3)
	defer c.close()
	s := c.create(jetstream.StreamConfig{Retention: jetstream.InterestPolicy})
	must(s.CreateConsumer(context.Background(), jetstream.ConsumerConfig{Durable: "C"}))
	c.publish(10)
	from := fmt.Sprintf(`{"server": %q}`, s.CachedInfo().Cluster.Leader)
	retry(func(ctx context.Context) ([]byte, error) {
		return c.ask(ctx, 0, "$JS.API.ACCOUNT.STREAM.MOVE.APP.S", from)
	})
	time.Sleep(2 * time.Second)
	c.publish(10)
	time.Sleep(15 * time.Second)
	counts := c.messages()
	fmt.Println("acknowledged messages: 20; consumed: 0; on each server after the move:", counts)
	return slices.Max(counts) < 20
}

// scaleUpCutsStream kills the only server of a stream at several times after a request for three replicas.
func scaleUpCutsStream(program string) bool {
	for delay := 100 * time.Millisecond; delay <= 200*time.Millisecond; delay += 20 * time.Millisecond {
		if killDuringScaleUp(program, delay) {
			return true
		}
	}
	return false
}

func killDuringScaleUp(program string, delay time.Duration) bool {
	c := startCluster(program, 3)
	defer c.close()
	s := c.create(jetstream.StreamConfig{})
	server := int(s.CachedInfo().Cluster.Leader[1] - '1')
	ctx, stop := context.WithCancel(context.Background())
	last := make(chan uint64)
	go func() {
		var seq uint64
		for ctx.Err() == nil {
			if ack, err := c.js.Publish(ctx, "s", nil); err == nil {
				seq = ack.Sequence
			}
			time.Sleep(2 * time.Millisecond)
		}
		last <- seq
	}()
	config := s.CachedInfo().Config
	config.Replicas = 3
	go c.js.UpdateStream(ctx, config)
	time.Sleep(delay)
	c.kill(server)
	stop()
	acknowledged := <-last
	c.start(server)
	time.Sleep(15 * time.Second)
	counts := c.messages()
	fmt.Println("a kill after", delay, "- acknowledged messages:", acknowledged, "and on each server:", counts)
	return slices.Max(counts) < acknowledged
}

func purgeTakesLaterMessage(program string) bool {
	c := startCluster(program, 1)
	defer c.close()
	ctx, s := context.Background(), c.create(jetstream.StreamConfig{})
	c.publish(2)
	check(s.DeleteMsg(ctx, 2))
	check(s.Purge(ctx, jetstream.WithPurgeSequence(2)))
	c.publish(1)
	check(s.Purge(ctx, jetstream.WithPurgeSequence(3)))
	left := must(s.Info(ctx)).State.Msgs
	fmt.Println("messages after a purge that must keep message 3:", left)
	return left == 0
}

func skippedIDExpiresEarly(program string) bool {
	c := startCluster(program, 1)
	defer c.close()
	c.create(jetstream.StreamConfig{Retention: jetstream.InterestPolicy, Duplicates: 10 * time.Second})
	duplicate := func(id string) bool {
		return must(c.js.Publish(context.Background(), "s", nil, jetstream.WithMsgID(id))).Duplicate
	}
	duplicate("first")
	time.Sleep(9 * time.Second)
	duplicate("second")
	before := duplicate("second")
	time.Sleep(2 * time.Second)
	after := duplicate("second")
	fmt.Println("with a window of 10 seconds, the message counts as a duplicate at once:", before, "and after 2 seconds:", after)
	return before && !after
}

// zerosFitEmptyIndex does not cut the power. It writes the zeros that a power loss can leave at the end of a block.
func zerosFitEmptyIndex(program string) bool {
	c := startCluster(program, 3)
	defer c.close()
	c.create(jetstream.StreamConfig{Replicas: 3})
	c.messages()
	c.restart(0) // it writes the index of its empty store
	c.messages()
	c.publish(10)
	before := c.messages()
	c.kill(0)
	name := filepath.Join(c.dir, "n1/jetstream/APP/streams/S/msgs/1.blk")
	block := must(os.ReadFile(name))
	clear(block[8192:])
	check(os.WriteFile(name, block, 0o600))
	c.start(0)
	after := c.messages()
	fmt.Println("messages on each server:", before, "and after the first one has lost the end of its block:", after)
	return !slices.Equal(before, after)
}

// consumerWithoutGroup has no disk that refuses a read. It puts a folder in the place of a file of the consumer's Raft group.
func consumerWithoutGroup(program string) bool {
	c := startCluster(program, 3)
	defer c.close()
	s := c.create(jetstream.StreamConfig{Replicas: 3})
	c.publish(10)
	consumer := must(s.CreateConsumer(context.Background(), jetstream.ConsumerConfig{Durable: "C"}))
	c.messages()
	c.kill(0)
	name := must(filepath.Glob(filepath.Join(c.dir, "n1/jetstream/SYS/_js_/C-*/peers.idx")))[0]
	check(os.Remove(name))
	check(os.MkdirAll(filepath.Join(name, "unreadable"), 0o700))
	c.start(0)
	c.messages()
	c.kill(1)
	c.kill(2)
	time.Sleep(10 * time.Second)
	before := take(consumer)
	c.kill(0)
	c.start(1)
	c.start(2)
	time.Sleep(20 * time.Second)
	after := take(consumer)
	fmt.Println("acknowledgements that one server of three has confirmed alone:", before, "and deliveries by the other two:", after)
	return before > 0 && after > 0
}

// removedPeerForgotten has four servers, so only the first removed peer can take the place of the second one.
func removedPeerForgotten(program string) bool {
	c := startCluster(program, 4)
	defer c.close()
	s := c.create(jetstream.StreamConfig{Replicas: 3})
	c.publish(10)
	c.messages()
	group := must(s.Info(context.Background())).Cluster
	leader := int(group.Leader[1] - '1')
	c.kill(leader)
	time.Sleep(15 * time.Second) // the metadata may need a new leader
	c.removePeer(group.Replicas[0].Name)
	c.removePeer(group.Replicas[1].Name)
	c.start(leader)
	time.Sleep(time.Minute)
	_, err := c.js.Publish(context.Background(), "s", nil)
	fmt.Println("messages on each server:", c.messages(), "and the error of a write:", err)
	return err != nil
}
