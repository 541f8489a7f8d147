package main

import (
	"context"
	"errors"
	"log"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
)

// member has the services of one server.
type member struct {
	pb.KVClient
	pb.WatchClient
	pb.LeaseClient
	pb.ClusterClient
	pb.MaintenanceClient
	pb.AuthClient
	conn *grpc.ClientConn
}

func (c *client) connect(server string) *member {
	conn, err := grpc.NewClient("passthrough:///"+server+":2379",
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithDisableRetry(), grpc.WithUnaryInterceptor(c.intercept),
		// By default, gRPC waits up to two minutes before it connects again.
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 2, MaxDelay: 500 * time.Millisecond}, MinConnectTimeout: time.Second,
		}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 2 * time.Second}),
		// The smallest window, so that a slow reader soon holds up the server.
		grpc.WithStaticStreamWindowSize(1<<16), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(1<<30)))
	if err != nil {
		log.Fatal(err)
	}
	return &member{pb.NewKVClient(conn), pb.NewWatchClient(conn), pb.NewLeaseClient(conn), pb.NewClusterClient(conn), pb.NewMaintenanceClient(conn), pb.NewAuthClient(conn), conn}
}

// reachable returns this server, or the next one if the client cannot connect to it.
func (c *client) reachable(server string) string {
	for range c.servers {
		if c.members[server].conn.GetState() != connectivity.TransientFailure {
			break
		}
		server = c.after(server)
	}
	return server
}

// userKey is the key of the user in a context. Without one, a request is made as root.
type userKey struct{}

func userOf(ctx context.Context) string {
	if user, _ := ctx.Value(userKey{}).(string); user != "" {
		return user
	}
	return "root"
}

// signed adds the token of the user to a context, if the client has one.
func (c *client) signed(ctx context.Context) context.Context {
	c.Lock()
	defer c.Unlock()
	if token := c.tokens[userOf(ctx)]; token != "" {
		return metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, token)
	}
	return ctx
}

// notSent is the error of a request that has never left the client.
type notSent struct{ error }

// intercept signs each request. If the server refuses the token, the request fails, and the next one has a new token.
func (c *client) intercept(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	if method == pb.Auth_Authenticate_FullMethodName {
		return invoke(ctx, method, request, reply, conn, options...)
	}
	var to peer.Peer
	err := invoke(c.signed(ctx), method, request, reply, conn, append(options, grpc.Peer(&to))...)
	if err != nil && to.Addr == nil {
		return notSent{err}
	}
	c.logInAfter(ctx, err, pb.NewAuthClient(conn))
	return err
}

// logInAfter gets a new token if an error calls for one. The password of a user is its name.
func (c *client) logInAfter(ctx context.Context, err error, at pb.AuthClient) {
	if !is(err, rpctypes.ErrGRPCUserEmpty, rpctypes.ErrGRPCInvalidAuthToken, rpctypes.ErrGRPCAuthOldRevision) {
		return
	}
	user := userOf(ctx)
	if r, err := at.Authenticate(ctx, &pb.AuthenticateRequest{Name: user, Password: user}); err == nil || is(err, rpctypes.ErrGRPCAuthNotEnabled) {
		c.Lock()
		defer c.Unlock()
		c.tokens[user] = r.GetToken()
	}
}

// is reports whether an error is one of these errors of etcd. Some releases leave out the code, or have "auth:" in the
// place of "etcdserver:". So only the rest of the message counts.
func is(err error, known ...error) bool {
	return err != nil && slices.ContainsFunc(known, func(k error) bool { return gist(k) == gist(err) })
}

func gist(err error) string {
	text := status.Convert(err).Message()
	return text[strings.LastIndex(text, ":")+1:]
}

// hadNoEffect reports whether a request has certainly had no effect. A member can apply a write and still answer
// "database space exceeded", so that error is not among these.
func hadNoEffect(err error) bool {
	switch status.Code(err) {
	case codes.InvalidArgument, codes.FailedPrecondition, codes.NotFound, codes.OutOfRange, codes.PermissionDenied, codes.Unauthenticated:
		return true
	}
	return errors.As(err, new(notSent)) || is(err, rpctypes.ErrGRPCUnhealthy, rpctypes.ErrGRPCNotSupportedForLearner)
}
