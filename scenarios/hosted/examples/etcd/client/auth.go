package main

import (
	"context"
	"time"

	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// This file has the changes of users and roles. A role has permissions for the prefixes of the keys.

func users() []string    { return []string{"ann", "bob"} }
func roles() []string    { return []string{"red", "blue"} }
func prefixes() []string { return []string{"k0", "k1", "k2", "k3"} } // as many as keys in cluster.toml

// changeAuth enables authentication if it is not enabled. Otherwise it makes one change.
func changeAuth(o *operation) error {
	ctx, cancel := context.WithTimeout(o.ctx, time.Second)
	defer cancel()
	a := &admin{o: o, ctx: ctx, at: o.members[o.Server]}
	user, role := pick(o, "user", users()...), pick(o, "role", roles()...)
	if !o.authReady {
		a.addUser("root")
		a.addRole("root")
		a.grantRole("root", "root")
		a.addUser(user)
		a.addRole(role)
		a.grantRole(user, role)
		a.permit(role, authpb.Permission_READWRITE)
		a.do(history.AuthChange{Set: []history.Fact{{}}}, func() (any, error) { return a.at.AuthEnable(ctx, &pb.AuthEnableRequest{}) })
		o.authReady = a.err == nil
		return a.err
	}
	switch pick(o, "change", "permit", "permit", "permit", "forbid", "grant role", "grant role", "revoke role", "password", "delete user", "delete role", "disable") {
	case "permit":
		a.addRole(role)
		a.permit(role, pick(o, "type", authpb.Permission_READWRITE, authpb.Permission_READWRITE, authpb.Permission_READ, authpb.Permission_WRITE))
	case "forbid":
		span := history.Prefix(o.Key)
		a.do(history.AuthChange{Clear: permissions(role, o.Key)}, func() (any, error) {
			return a.at.RoleRevokePermission(ctx, &pb.AuthRoleRevokePermissionRequest{Role: role, Key: []byte(span.Key), RangeEnd: []byte(span.End)})
		})
	case "grant role":
		a.addUser(user)
		a.addRole(role)
		a.grantRole(user, role)
	case "revoke role":
		a.do(history.AuthChange{Clear: []history.Fact{{User: user, Role: role}}}, func() (any, error) {
			return a.at.UserRevokeRole(ctx, &pb.AuthUserRevokeRoleRequest{Name: user, Role: role})
		})
	case "password": // the same one, but the tokens of the user end
		a.do(history.AuthChange{}, func() (any, error) {
			return a.at.UserChangePassword(ctx, &pb.AuthUserChangePasswordRequest{Name: user, Password: user})
		})
	case "delete user":
		var lost []history.Fact
		for _, role := range roles() {
			lost = append(lost, history.Fact{User: user, Role: role})
		}
		a.do(history.AuthChange{Clear: lost}, func() (any, error) { return a.at.UserDelete(ctx, &pb.AuthUserDeleteRequest{Name: user}) })
	case "delete role":
		lost := permissions(role, prefixes()...)
		for _, user := range users() {
			lost = append(lost, history.Fact{User: user, Role: role})
		}
		a.do(history.AuthChange{Clear: lost}, func() (any, error) { return a.at.RoleDelete(ctx, &pb.AuthRoleDeleteRequest{Role: role}) })
	case "disable":
		a.do(history.AuthChange{Clear: []history.Fact{{}}}, func() (any, error) { return a.at.AuthDisable(ctx, &pb.AuthDisableRequest{}) })
		o.authReady = false
	}
	return a.err
}

// permissions returns the facts that a role may read and write prefixes, in this order.
func permissions(role string, prefixes ...string) (all []history.Fact) {
	for _, prefix := range prefixes {
		all = append(all, history.Fact{Role: role, Prefix: prefix}, history.Fact{Role: role, Prefix: prefix, Write: true})
	}
	return all
}

// admin makes changes until one fails.
type admin struct {
	o   *operation
	ctx context.Context
	at  *member
	err error
}

// do sends a request, and reports its change unless that certainly did not happen.
func (a *admin) do(change history.AuthChange, send func() (any, error)) {
	if a.err != nil {
		return
	}
	if _, a.err = send(); is(a.err, rpctypes.ErrGRPCUserAlreadyExist, rpctypes.ErrGRPCRoleAlreadyExist) {
		a.err = nil
	}
	if change.Unknown = a.err != nil; !hadNoEffect(a.err) && len(change.Set)+len(change.Clear) > 0 {
		a.o.report.AuthChanges = append(a.o.report.AuthChanges, change)
	}
}

func (a *admin) addUser(name string) {
	a.do(history.AuthChange{}, func() (any, error) { return a.at.UserAdd(a.ctx, &pb.AuthUserAddRequest{Name: name, Password: name}) })
}

func (a *admin) addRole(name string) {
	a.do(history.AuthChange{}, func() (any, error) { return a.at.RoleAdd(a.ctx, &pb.AuthRoleAddRequest{Name: name}) })
}

func (a *admin) grantRole(user, role string) {
	a.do(history.AuthChange{Set: []history.Fact{{User: user, Role: role}}}, func() (any, error) {
		return a.at.UserGrantRole(a.ctx, &pb.AuthUserGrantRoleRequest{User: user, Role: role})
	})
}

// permit replaces the permission of a role for the prefix of the operation.
func (a *admin) permit(role string, kind authpb.Permission_Type) {
	both, span := permissions(role, a.o.Key), history.Prefix(a.o.Key)
	change := history.AuthChange{Set: both}
	switch kind {
	case authpb.Permission_READ:
		change = history.AuthChange{Set: both[:1], Clear: both[1:]}
	case authpb.Permission_WRITE:
		change = history.AuthChange{Set: both[1:], Clear: both[:1]}
	}
	a.do(change, func() (any, error) {
		return a.at.RoleGrantPermission(a.ctx, &pb.AuthRoleGrantPermissionRequest{Name: role, Perm: &authpb.Permission{PermType: kind, Key: []byte(span.Key), RangeEnd: []byte(span.End)}})
	})
}
