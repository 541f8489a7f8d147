// This is the client of package requests, with gRPC.
package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"math"
	"net"
	"os"
	"strings"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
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
		return requests.Reply{Err: ownError("the body does not fit %s: %w", method.Input().Name(), err)}
	}
	p := &progress{connection: connection}
	channel, err := grpc.NewClient("passthrough:///"+call.Host, grpc.WithContextDialer(p.dial), grpc.WithStatsHandler(p),
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithDisableRetry())
	if err != nil {
		return requests.Reply{Err: requests.OwnError{Cause: err}}
	}
	defer channel.Close()
	ctx, cancel := context.WithDeadline(metadata.NewOutgoingContext(context.Background(), metadata.New(call.Metadata)), call.Deadline)
	defer cancel()
	messages, err := c.exchange(ctx, channel, method, request, call.Each)
	var reply requests.Reply
	if err != nil {
		reply = p.failure(err)
	} else if call.Each == nil {
		reply = c.decode(method, messages)
	}
	reply.Sent = p.sent.Load()
	return reply
}

func ownError(format string, args ...any) error {
	return requests.OwnError{Cause: fmt.Errorf(format, args...)}
}

// exchange sends one message, and returns all that come back. The library neither decodes nor counts them, because its
// errors would look like a status of the server. A watch has each, which takes the messages instead.
func (c *caller) exchange(ctx context.Context, channel *grpc.ClientConn, method protoreflect.MethodDescriptor, request proto.Message,
	each func(requests.Reply) bool) (messages [][]byte, err error) {
	kind := &grpc.StreamDesc{ClientStreams: method.IsStreamingClient(), ServerStreams: true}
	stream, err := channel.NewStream(ctx, kind, "/"+methods.NameOf(method), grpc.ForceCodec(rawReplies{}), grpc.MaxCallRecvMsgSize(math.MaxInt32))
	if err != nil {
		return nil, err
	}
	_ = stream.SendMsg(request) // RecvMsg has the error
	if each != nil {
		return nil, c.watch(stream, method, each)
	}
	_ = stream.CloseSend()
	for len(messages) <= mostMessages {
		var message []byte
		if err := stream.RecvMsg(&message); err == io.EOF {
			return messages, nil
		} else if err != nil {
			return nil, err
		}
		messages = append(messages, message)
	}
	return nil, ownError("the stream has more than %d messages", mostMessages)
}

// watch leaves a bidirectional stream open for sending, because a server may end the watch otherwise.
func (c *caller) watch(stream grpc.ClientStream, method protoreflect.MethodDescriptor, each func(requests.Reply) bool) error {
	for {
		var message []byte
		if err := stream.RecvMsg(&message); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		reply := c.decodeAll(method, [][]byte{message})
		if reply.Err != nil || !each(reply) {
			return reply.Err
		}
	}
}

// rawReplies is an encoding.Codec. Without a name, it keeps the usual content type.
type rawReplies struct{}

func (rawReplies) Name() string                  { return "" }
func (rawReplies) Marshal(v any) ([]byte, error) { return proto.Marshal(v.(proto.Message)) }

func (rawReplies) Unmarshal(data []byte, v any) error {
	*v.(*[]byte) = bytes.Clone(data)
	return nil
}

// decode returns the reply of a call that has ended with the code OK.
func (c *caller) decode(method protoreflect.MethodDescriptor, messages [][]byte) (reply requests.Reply) {
	if len(messages) != 1 && !method.IsStreamingServer() {
		return requests.Reply{Err: fmt.Errorf("the response has %d messages in place of one", len(messages))}
	}
	reply = c.decodeAll(method, messages)
	if method.IsStreamingServer() {
		reply.Text, reply.Wire = "["+reply.Text+"]", "["+reply.Wire+"]"
	}
	return reply
}

// decodeAll joins the JSON of messages with commas.
func (c *caller) decodeAll(method protoreflect.MethodDescriptor, messages [][]byte) (reply requests.Reply) {
	var texts, wires []string
	for _, raw := range messages {
		message := dynamicpb.NewMessage(method.Output())
		decodeErr := proto.Unmarshal(raw, message)
		text, textErr := c.inJSON(message, protojson.MarshalOptions{EmitDefaultValues: true})
		wire, wireErr := c.inJSON(message, protojson.MarshalOptions{})
		if err := cmp.Or(decodeErr, textErr, wireErr); err != nil {
			cause := strings.Join(strings.Fields(err.Error()), " ") // its spaces differ between builds
			return requests.Reply{Err: ownError("the key types does not describe the response (%s): %.60q", cause, raw)}
		}
		texts = append(texts, text)
		wires = append(wires, wire)
		reply.NotOK = reply.NotOK || isNotOK(message)
	}
	reply.Text, reply.Wire = strings.Join(texts, ","), strings.Join(wires, ",")
	return reply
}

func (c *caller) inJSON(message proto.Message, options protojson.MarshalOptions) (string, error) {
	options.UseProtoNames, options.Resolver = true, c.types
	text, err := options.Marshal(message)
	var compact bytes.Buffer
	_ = json.Compact(&compact, text) // the spaces of protojson differ between builds
	return compact.String(), err
}

// isNotOK returns Reply.NotOK. It leaves out lists and maps, whose elements do not describe the call.
func isNotOK(message protoreflect.Message) bool {
	fields := message.Descriptor().Fields()
	for i := range fields.Len() {
		switch f := fields.Get(i); {
		case f.IsList(), f.IsMap(), !message.Has(f):
		case f.Message() != nil && isNotOK(message.Get(f).Message()):
			return true
		case f.Enum() != nil:
			if ok := f.Enum().Values().ByName("OK"); ok != nil && ok.Number() != message.Get(f).Enum() {
				return true
			}
		}
	}
	return false
}

// progress says how far a call has come. It is a stats.Handler.
type progress struct {
	connection                          net.Conn
	dialed, sent, hasStatus, compressed atomic.Bool
}

// failure returns the reply for an error of exchange. The library gives its own errors codes too, and no rule must cover those.
func (p *progress) failure(err error) requests.Reply {
	switch s, hasCode := status.FromError(err); {
	case !hasCode:
		return requests.Reply{Err: err}
	case s.Code() == codes.Internal && p.compressed.Load():
		return requests.Reply{Err: ownError("the client reads no compressed response: %s", s.Message())}
	case p.hasStatus.Load():
		return requests.Reply{Code: int(s.Code()), Text: s.Message()}
	case s.Code() == codes.ResourceExhausted: // flow control holds back the status behind such a message
		return requests.Reply{Err: ownError("the response is above a limit: %s", s.Message())}
	case s.Code() == codes.Internal && !p.dialed.Load():
		return requests.Reply{Err: ownError("the request is not valid: %s", s.Message())}
	default:
		return requests.Reply{Err: errors.New(s.Message())}
	}
}

func (p *progress) dial(context.Context, string) (net.Conn, error) {
	if p.dialed.Swap(true) {
		return nil, errors.New("the connection has ended")
	}
	return p.connection, nil
}

func (p *progress) HandleRPC(_ context.Context, event stats.RPCStats) {
	switch event := event.(type) {
	case *stats.InHeader:
		p.compressed.Store(event.Compression != "" && event.Compression != "identity")
	case *stats.OutHeader:
		p.sent.Store(true)
	case *stats.InTrailer:
		p.hasStatus.Store(true)
	}
}

func (*progress) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context   { return ctx }
func (*progress) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (*progress) HandleConn(context.Context, stats.ConnStats)                       {}
