// Command reproduce shows defects of nats-server without the simulator. It starts real servers on 127.0.0.1.
//
//	go build -o /tmp/ github.com/nats-io/nats-server/v2 ./findings/reproduce
//	/tmp/reproduce /tmp/nats-server purge-keep-undone
//
// The exit code is 1 if the defect shows, 0 if a try has reached the moment of the defect and it is absent, and 2 if the program
// cannot tell. If a race inside the server decides, a try without the defect proves nothing, so the exit code is never 0.
package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const tries = 30

// Each function reports whether its defect has shown. It panics if it has missed the moment.
var defects = map[string]func(*cluster) bool{
	"purge-keep-undone":          purgeKeepUndone,
	"limited-messages-return":    limitedMessagesReturn,
	"compressed-block-cut":       compressedBlockCut,
	"last-block-compressed":      lastBlockCompressed,
	"limits-take-live-message":   limitsTakeLiveMessage,
	"replay-under-new-limits":    replayUnderNewLimits,
	"block-without-key":          blockWithoutKey,
	"shutdown-drops-consumers":   shutdownDropsConsumers,
	"confirmed-ack-forgotten":    confirmedAckForgotten,
	"restart-forgets-ids":        restartForgetsIDs,
	"interest-without-consumer":  interestWithoutConsumer,
	"purge-takes-later-message":  purgeTakesLaterMessage,
	"purged-message-returns":     purgedMessageReturns,
	"scale-up-cuts-stream":       scaleUpCutsStream,
	"skipped-id-expires-early":   skippedIDExpiresEarly,
	"zeros-fit-empty-index":      zerosFitEmptyIndex,
	"consumer-without-group":     consumerWithoutGroup,
	"removed-peer-forgotten":     removedPeerForgotten,
	"purge-not-synced":           purgeNotSynced,
	"scale-down-resets-consumer": scaleDownResetsConsumer,
}

func main() {
	if len(os.Args) != 3 || defects[os.Args[2]] == nil {
		fmt.Fprintln(os.Stderr, "usage: reproduce NATS-SERVER NAME, with one of the names", slices.Sorted(maps.Keys(defects)))
		os.Exit(2)
	}
	if _, err := exec.LookPath(os.Args[1]); err != nil {
		giveUp(err)
	}
	for range tries {
		shows, missed := try(os.Args[1], defects[os.Args[2]])
		switch {
		case missed == errNoDisk:
			giveUp(missed)
		case missed != nil:
			fmt.Println("missed:", missed)
		case shows:
			fmt.Println("the defect shows")
			os.Exit(1)
		default:
			fmt.Println("the defect is absent")
			return
		}
	}
	giveUp("all tries have missed the moment")
}

func giveUp(why any) {
	fmt.Fprintln(os.Stderr, "cannot tell:", why)
	os.Exit(2)
}

func try(program string, defect func(*cluster) bool) (shows bool, missed any) {
	defer func() { missed = recover() }()
	c := &cluster{program: program, dir: must(os.MkdirTemp("", "nats")), begun: time.Now()}
	defer c.close()
	return defect(c), nil
}

// differAfterKill prints the messages of each server before and after a kill of the first one, and compares them.
func (c *cluster) differAfterKill() bool {
	before := c.messages()
	need(time.Since(c.begun) < time.Minute, "a periodic snapshot may have come before the kill")
	c.restart(os.Kill, 0)
	after := c.messages()
	fmt.Println("messages on each server:", before, "and after a kill of the first one:", after)
	return !slices.Equal(before, after)
}

func purgeKeepUndone(c *cluster) bool {
	c.open(3)
	s := c.create(jetstream.StreamConfig{Replicas: 3})
	c.publish(10)
	check(s.Purge(context.Background(), jetstream.WithPurgeKeep(3)))
	c.publish(2)
	return c.differAfterKill()
}

func limitedMessagesReturn(c *cluster) bool {
	c.open(1)
	c.create(jetstream.StreamConfig{MaxMsgs: 5})
	c.publish(10)
	s := c.create(jetstream.StreamConfig{})
	for range 2 {
		check(s.Purge(context.Background(), jetstream.WithPurgeSequence(9)))
	}
	return c.differAfterKill()
}

func compressedBlockCut(c *cluster) bool {
	c.open(3)
	c.create(jetstream.StreamConfig{Replicas: 3, Compression: jetstream.S2Compression, MaxBytes: 120_000}) // blocks of 32 KB
	c.publish(10)
	c.restart(os.Interrupt, 0) // it makes a snapshot within the first block
	c.messages()
	c.publish(50)
	c.messages()
	await("the compression of the first block", func() bool { return has(c.file(0, "APP/streams/S/msgs/1.blk"), "cmp") })
	c.restart(os.Kill, 0)
	damaged := func() bool { return c.logged(0, "smb.truncate: error reading compression reader") }
	await("the recovery", func() bool { return damaged() || c.settled() })
	need(c.logged(0, "Truncate to snapshot sequence 10"), "the snapshot is not within the first block")
	c.publish(5)
	fmt.Println("messages on each server after a kill of the first one, and five more messages:", c.messagesNow())
	return damaged()
}

// lastBlockCompressed depends on a race between the truncation and the compression.
func lastBlockCompressed(c *cluster) bool {
	c.open(3)
	c.create(jetstream.StreamConfig{Replicas: 3, Compression: jetstream.S2Compression, AllowDirect: true})
	c.publish(10)
	c.restart(os.Interrupt, 0) // it makes a snapshot within the only block
	c.messages()
	c.publish(5)
	c.messages()
	c.restart(os.Kill, 0)
	c.messages()
	need(c.logged(0, "Truncate to snapshot sequence 10"), "the snapshot is not within the block")
	need(has(c.file(0, "APP/streams/S/msgs/1.blk"), "cmp\x01"), "the truncation has come after the compression")
	c.publish(5)
	c.messages()
	c.restart(os.Interrupt, 0) // it drops its cache
	fmt.Println("messages that each server counts:", c.messages())
	time.Sleep(5 * time.Second) // a replica takes direct gets only after it has caught up
	c.stop(os.Kill, 1, 2)
	returned := c.readable(0, 20)
	fmt.Println("messages that the first server returns:", returned)
	return returned != 20
}

// readable asks a server for each sequence of S up to the last one, and counts the messages that it returns.
func (c *cluster) readable(i, last int) (count int) {
	nc := must(nats.Connect(c.url(i), nats.UserInfo("app", "app")))
	defer nc.Close()
	for seq := 1; seq <= last; seq++ {
		reply := must(nc.Request("$JS.API.DIRECT.GET.S", fmt.Appendf(nil, `{"seq": %d}`, seq), 2*time.Second))
		if reply.Header.Get("Status") == "" {
			count++
		}
	}
	return count
}

func limitsTakeLiveMessage(c *cluster) bool {
	c.open(1)
	c.create(jetstream.StreamConfig{MaxMsgs: 5, MaxMsgsPerSubject: 1})
	must(c.js.Publish(context.Background(), "rare", []byte("value")))
	c.publish(5)
	return c.differAfterKill()
}

func replayUnderNewLimits(c *cluster) bool {
	c.open(3)
	c.create(jetstream.StreamConfig{Replicas: 3, MaxMsgs: 5})
	c.publish(10)
	c.create(jetstream.StreamConfig{Replicas: 3})
	return c.differAfterKill()
}

// blockWithoutKey does not wait for a kill in the right millisecond. It makes the empty file that such a kill leaves.
func blockWithoutKey(c *cluster) bool {
	c.open(1, "key: secret")
	c.create(jetstream.StreamConfig{})
	c.publish(10)
	c.stop(os.Kill, 0)
	check(os.WriteFile(c.file(0, "APP/streams/S/msgs/2.blk"), nil, 0o600))
	c.start(0)
	first := c.messagesNow()
	c.restart(os.Interrupt, 0)
	fmt.Println("messages after the first start:", first, "and after the second:", c.messages())
	return first[0] != 10
}

// shutdownDropsConsumers stops a server as soon as its recovery has begun to start the stream.
func shutdownDropsConsumers(c *cluster) bool {
	const consumers = 20
	c.open(3)
	s := c.create(jetstream.StreamConfig{Replicas: 3})
	for i := range consumers {
		config := jetstream.ConsumerConfig{Durable: fmt.Sprint("C", i), Replicas: 3}
		retry(func(ctx context.Context) (jetstream.Consumer, error) { return s.CreateOrUpdateConsumer(ctx, config) })
	}
	c.messages()
	c.restart(os.Kill, 0)
	await("the start of the stream", func() bool { return c.logged(0, "creating raft group") })
	c.stop(os.Interrupt, 0)
	need(c.logged(0, "Metalayer blocking snapshot took") && !c.logged(0, fmt.Sprint("consumers: ", consumers)), "the signal has missed the recovery")
	c.start(0)
	await("the check for orphans", func() bool { return c.logged(0, "checking for orphans") })
	left := func(i int) int { return monitor[struct{ Consumers int }](c, i, "JSZ", "").Consumers }
	need(within(10*time.Second, func() bool { return left(0) < consumers }), "the server has kept its consumers")
	fmt.Println("consumers on each server:", left(0), left(1), left(2))
	return true
}

// take fetches and acknowledges the 10 messages of a consumer. It ends the try if the server does not confirm them all.
func take(consumer jetstream.Consumer) {
	count := 0
	await("10 deliveries", func() bool {
		for m := range must(consumer.FetchNoWait(10)).Messages() {
			check(m.DoubleAck(context.Background()))
			count++
		}
		return count >= 10
	})
}

// unacknowledged returns how many messages a consumer has yet to deliver, or to deliver again.
func unacknowledged(consumer jetstream.Consumer) int {
	info := retry(consumer.Info)
	return int(info.NumPending) + info.NumAckPending
}

func confirmedAckForgotten(c *cluster) bool {
	c.open(1)
	s := c.create(jetstream.StreamConfig{})
	c.publish(10)
	consumer := must(s.CreateConsumer(context.Background(), jetstream.ConsumerConfig{Durable: "C"}))
	take(consumer)
	c.restart(os.Kill, 0)
	again := unacknowledged(consumer)
	need(again > 0, "the server has written the state before the kill")
	fmt.Println("confirmed acknowledgements: 10, and unacknowledged messages after a kill:", again)
	return true
}

func restartForgetsIDs(c *cluster) bool {
	c.open(1)
	s := c.create(jetstream.StreamConfig{})
	send := func(ctx context.Context) (*jetstream.PubAck, error) {
		return c.js.Publish(ctx, "s", nil, jetstream.WithMsgID("id"))
	}
	retry(send)
	check(s.Purge(context.Background()))
	need(retry(send).Duplicate, "the purge has removed the id")
	c.restart(os.Interrupt, 0)
	c.messages()
	after := retry(send).Duplicate
	need(time.Since(c.begun) < 2*time.Minute, "the window for duplicates may have ended")
	fmt.Println("the message counts as a duplicate before a restart, and after it:", after)
	return !after
}

// interestWithoutConsumer moves a stream, and publishes meanwhile. No server is killed.
func interestWithoutConsumer(c *cluster) bool {
	c.open(3)
	s := c.create(jetstream.StreamConfig{Retention: jetstream.InterestPolicy})
	must(s.CreateConsumer(context.Background(), jetstream.ConsumerConfig{Durable: "C"}))
	c.publish(10)
	from := index(s.CachedInfo().Cluster.Leader)
	retry(func(ctx context.Context) ([]byte, error) {
		return c.ask(ctx, 0, "$JS.API.ACCOUNT.STREAM.MOVE.APP.S", fmt.Sprintf(`{"server": "n%d"}`, from+1))
	})
	await("a new replica with the first messages", func() bool {
		counts := c.messagesNow()
		return counts[(from+1)%3] == 10 || counts[(from+2)%3] == 10
	})
	c.publish(10)
	moving := c.replica(from) != nil
	await("the end of the move", func() bool { return c.replica(from) == nil })
	counts := c.messages()
	need(moving, "the move has ended before the last message")
	fmt.Println("acknowledged messages: 20; consumed: 0; on each server after the move:", counts)
	return slices.Max(counts) < 20
}

// scaleUpCutsStream kills the only server of a stream after a request for three replicas, once its writes go through the log.
func scaleUpCutsStream(c *cluster) bool {
	c.open(3)
	s := c.create(jetstream.StreamConfig{})
	server := index(s.CachedInfo().Cluster.Leader)
	c.publish(5)
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	config := s.CachedInfo().Config
	config.Replicas = 3
	go c.js.UpdateStream(ctx, config)
	var acknowledged uint64
	publish := func() bool {
		if ack, err := c.js.Publish(ctx, "s", nil); err == nil {
			acknowledged = ack.Sequence
		}
		return len(must(filepath.Glob(c.file(server, "SYS/_js_/S-*/snapshots/snap.*")))) > 0
	}
	await("the first snapshot", publish)
	publish()
	await("the switch of the writes to the log", func() bool { return c.logged(server, "Need to send snapshot to follower") })
	c.restart(os.Kill, server)
	await("the recovery", func() bool { return c.logged(server, "catchup aborted, no leader") || c.settled() })
	counts := c.messagesNow()
	need(slices.Max(counts) < acknowledged, "no message has bypassed the log after the snapshot")
	fmt.Println("acknowledged messages:", acknowledged, "and on each server after a kill:", counts)
	return true
}

func purgeTakesLaterMessage(c *cluster) bool {
	c.open(1)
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

func purgedMessageReturns(c *cluster) bool {
	c.open(1)
	ctx, s := context.Background(), c.create(jetstream.StreamConfig{Retention: jetstream.InterestPolicy, MaxMsgsPerSubject: 1})
	must(s.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "C", FilterSubject: "s"}))
	for _, subject := range []string{"s", "rare", "rare"} {
		must(c.js.Publish(ctx, subject, nil))
	}
	check(s.Purge(ctx, jetstream.WithPurgeSequence(3)))
	c.publish(2)
	returned := within(2*time.Second, func() bool {
		_, err := s.GetMsg(ctx, 1)
		return err == nil
	})
	fmt.Println("the stream has the purged message 1:", returned)
	return returned
}

func skippedIDExpiresEarly(c *cluster) bool {
	c.open(1)
	c.create(jetstream.StreamConfig{Retention: jetstream.InterestPolicy, Duplicates: 10 * time.Second})
	duplicate := func(id string) bool {
		return must(c.js.Publish(context.Background(), "s", nil, jetstream.WithMsgID(id))).Duplicate
	}
	duplicate("first")
	time.Sleep(5 * time.Second) // half of the window
	sent := time.Now()
	duplicate("second")
	need(duplicate("second") && duplicate("first"), "the first id has expired before the second one came")
	await("the end of the first id", func() bool { return !duplicate("first") })
	after, age := duplicate("second"), time.Since(sent)
	need(age < 10*time.Second, "the window of the second id has ended")
	fmt.Println("with a window of 10 seconds, the message counts as a duplicate at once, and after", age.Round(time.Second), "-", after)
	return !after
}

// zerosFitEmptyIndex does not cut the power. It writes the zeros that a power loss can leave at the end of a block.
func zerosFitEmptyIndex(c *cluster) bool {
	c.open(3)
	c.create(jetstream.StreamConfig{Replicas: 3})
	c.messages()
	c.restart(os.Interrupt, 0) // it writes the index of its empty store
	c.messages()
	c.publish(10)
	before := c.messages()
	c.stop(os.Kill, 0)
	name := c.file(0, "APP/streams/S/msgs/1.blk")
	block := must(os.ReadFile(name))
	clear(block[8192:])
	check(os.WriteFile(name, block, 0o600))
	c.start(0)
	after := c.messages()
	fmt.Println("messages on each server:", before, "and after the first one has lost the end of its block:", after)
	return !slices.Equal(before, after)
}

// consumerWithoutGroup has no disk that refuses a read. It puts a folder in the place of a file of the consumer's Raft group.
func consumerWithoutGroup(c *cluster) bool {
	c.open(3)
	s := c.create(jetstream.StreamConfig{Replicas: 3})
	c.publish(10)
	consumer := must(s.CreateConsumer(context.Background(), jetstream.ConsumerConfig{Durable: "C"}))
	c.messages()
	c.stop(os.Kill, 0)
	name := must(filepath.Glob(c.file(0, "SYS/_js_/C-*/peers.idx")))[0]
	check(os.Remove(name))
	check(os.MkdirAll(filepath.Join(name, "unreadable"), 0o700))
	c.start(0)
	await("the error", func() bool { return c.logged(0, "Error creating raft group") })
	await("a leader without an election", func() bool { return c.logged(0, "new consumer leader") })
	await("the messages", func() bool { return c.messagesNow()[0] == 10 })
	c.stop(os.Kill, 1, 2)
	take(consumer)
	c.stop(os.Kill, 0)
	c.start(1, 2)
	again := unacknowledged(consumer)
	fmt.Println("acknowledgements that one server of three has confirmed alone: 10, and unacknowledged messages of the other two:", again)
	return again > 0
}

// removedPeerForgotten has four servers, so only the first removed peer can take the place of the second one.
func removedPeerForgotten(c *cluster) bool {
	c.open(4)
	s := c.create(jetstream.StreamConfig{Replicas: 3})
	c.publish(10)
	c.messages()
	group := must(s.Info(context.Background())).Cluster
	first := index(group.Leader)
	c.stop(os.Kill, first)
	c.removePeer(group.Replicas[0].Name)
	c.removePeer(group.Replicas[1].Name)
	c.start(first)
	await("the eviction of a peer", func() bool { return c.logged(first, "evicted peers") })
	retry(c.js.AccountInfo) // the metadata has a leader
	works := within(time.Minute, func() bool {
		_, err := c.js.Publish(context.Background(), "s", nil)
		return err == nil
	})
	fmt.Println("messages on each server:", c.messagesNow(), "and the stream takes a write within a minute:", works)
	return !works
}

// scaleDownResetsConsumer needs no power loss, because a kill also takes the newest message from each store.
func scaleDownResetsConsumer(c *cluster) bool {
	c.open(3)
	s := c.create(jetstream.StreamConfig{Replicas: 3})
	c.publish(10)
	consumer := must(s.CreateConsumer(context.Background(), jetstream.ConsumerConfig{Durable: "C"}))
	take(consumer)
	time.Sleep(500 * time.Millisecond) // the consumer's file must be ahead of the store, and a server writes it only every 100 ms
	config := s.CachedInfo().Config
	config.Replicas = 1
	go c.js.UpdateStream(context.Background(), config)
	await("the new configuration", func() bool { return has(c.file(0, "APP/streams/S/meta.inf"), `"num_replicas":1`) })
	c.stop(os.Kill, 0, 1, 2)
	c.start(0, 1, 2)
	c.messages()
	again := unacknowledged(consumer)
	movedBack := slices.ContainsFunc(c.running(), func(i int) bool { return c.logged(i, "past last stream sequence") })
	need(again > 0 && movedBack, "the kill has missed the scaling")
	fmt.Println("confirmed acknowledgements: 10, and unacknowledged messages after a kill:", again)
	return true
}
