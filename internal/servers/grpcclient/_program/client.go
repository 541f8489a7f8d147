// This is the client of package requests, with gRPC.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"strings"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/stats"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"

	"client/methods"
	"client/requests"
)

const typesPath = "/etc/types.protoset"

// mostMessages bounds a stream.
const mostMessages = 1000

func main() {
	c, err := newCaller()
	if err == nil {
		err = requests.Run(c.call)
	}
	log.Fatal(err)
}

type caller struct {
	methods []protoreflect.MethodDescriptor
	types   *dynamicpb.Types
}

func newCaller() (*caller, error) {
	content, err := os.ReadFile(typesPath)
	if err != nil {
		return nil, err
	}
	set := new(descriptorpb.FileDescriptorSet)
	if err := proto.Unmarshal(content, set); err != nil {
		return nil, err
	}
	files, err := protodesc.NewFiles(set)
	if err != nil {
		return nil, err
	}
	return &caller{methods: methods.All(files), types: dynamicpb.NewTypes(files)}, nil
}

// call is a requests.Caller. The library cannot send a call again, because it gets no second connection.
func (c *caller) call(connection net.Conn, call requests.Call) requests.Reply {
	method := methods.Named(c.methods, call.Method)[0] // describe has seen it
	request := dynamicpb.NewMessage(method.Input())
	if err := (protojson.UnmarshalOptions{Resolver: c.types}).Unmarshal([]byte(call.Body), request); err != nil {
		return requests.Reply{Err: err}
	}
	p := &progress{connection: connection}
	channel, err := grpc.NewClient("passthrough:///"+call.Host, grpc.WithContextDialer(p.dial), grpc.WithStatsHandler(p),
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithDisableRetry())
	if err != nil {
		return requests.Reply{Err: err}
	}
	defer channel.Close()
	ctx, cancel := context.WithDeadline(metadata.NewOutgoingContext(context.Background(), metadata.New(call.Metadata)), call.Deadline)
	defer cancel()
	messages, err := c.exchange(ctx, channel, method, request)
	reply := requests.Reply{Sent: p.sent.Load(), Text: strings.Join(messages, ",")}
	switch s := status.Convert(err); {
	case err != nil && !p.hasStatus.Load(): // the library gives its own errors codes too, and no rule must cover those
		reply.Err = errors.New(s.Message())
	case err != nil:
		reply.Code, reply.Text = int(s.Code()), s.Message()
	case method.IsStreamingServer():
		reply.Text = "[" + reply.Text + "]"
	}
	return reply
}

// exchange sends one message, and returns all that come back as JSON.
func (c *caller) exchange(ctx context.Context, channel *grpc.ClientConn, method protoreflect.MethodDescriptor, request proto.Message) (messages []string, err error) {
	kind := &grpc.StreamDesc{ClientStreams: method.IsStreamingClient(), ServerStreams: method.IsStreamingServer()}
	stream, err := channel.NewStream(ctx, kind, "/"+methods.NameOf(method))
	if err != nil {
		return nil, err
	}
	_ = stream.SendMsg(request) // RecvMsg has the error
	_ = stream.CloseSend()
	for len(messages) < mostMessages {
		message := dynamicpb.NewMessage(method.Output())
		if err := stream.RecvMsg(message); err == io.EOF {
			return messages, nil
		} else if err != nil {
			return nil, err
		}
		text, err := protojson.MarshalOptions{UseProtoNames: true, EmitDefaultValues: true, Resolver: c.types}.Marshal(message)
		if err != nil {
			return nil, err
		}
		var compact bytes.Buffer
		_ = json.Compact(&compact, text) // the spaces of protojson differ between builds
		if messages = append(messages, compact.String()); !kind.ServerStreams {
			return messages, nil
		}
	}
	return nil, fmt.Errorf("the stream has more than %d messages", mostMessages)
}

// progress says how far a call has come. It is a stats.Handler.
type progress struct {
	connection              net.Conn
	dialed, sent, hasStatus atomic.Bool
}

func (p *progress) dial(context.Context, string) (net.Conn, error) {
	if p.dialed.Swap(true) {
		return nil, errors.New("the connection has ended")
	}
	return p.connection, nil
}

func (p *progress) HandleRPC(_ context.Context, event stats.RPCStats) {
	switch event.(type) {
	case *stats.OutHeader:
		p.sent.Store(true)
	case *stats.InTrailer:
		p.hasStatus.Store(true)
	}
}

func (*progress) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context   { return ctx }
func (*progress) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (*progress) HandleConn(context.Context, stats.ConnStats)                       {}
