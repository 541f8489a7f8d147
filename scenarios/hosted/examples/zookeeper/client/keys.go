package main

import (
	"errors"

	"github.com/go-zookeeper/zk"

	"raftsim/scenarios/hosted/simclient"
)

const anyVersion = -1

var everyone = zk.WorldACL(zk.PermAll)

func get(s *session, op simclient.Op) (any, error) {
	value, _, err := s.read("/" + op.Key)
	if errors.Is(err, zk.ErrNoNode) {
		return "", nil
	}
	return value, simclient.NoEffect(err)
}

func put(s *session, op simclient.Op) (any, error) {
	_, err := s.write("/"+op.Key, op.Value)
	return nil, err
}

func cas(s *session, op simclient.Op) (any, error) {
	path := "/" + op.Key
	if err := s.ensure(path); err != nil {
		return nil, simclient.NoEffect(err)
	}
	value, stat, err := s.read(path)
	if err != nil || string(value) != op.Old {
		return false, simclient.NoEffect(err)
	}
	_, err = s.Set(path, []byte(op.Value), stat.Version)
	if errors.Is(err, zk.ErrBadVersion) { // each write has another value
		return false, nil
	}
	return true, err
}

// read is linearizable. A server reads its own copy, so it must catch up first. Sync is meant for that, but a deposed leader
// responds to it without a quorum. So "ZooKeeper Internals", under "Consistency Guarantees", advises a write.
func (s *session) read(path string) ([]byte, *zk.Stat, error) {
	if _, err := s.write("/barrier", ""); err != nil {
		return nil, nil, err
	}
	return s.Get(path)
}

func (s *session) write(path, value string) (*zk.Stat, error) {
	stat, err := s.Set(path, []byte(value), anyVersion)
	if !errors.Is(err, zk.ErrNoNode) {
		return stat, err
	}
	if err := s.ensure(path); err != nil {
		return nil, simclient.NoEffect(err)
	}
	return s.Set(path, []byte(value), anyVersion)
}

// ensure creates an empty node, unless the node exists. For the model, an empty node has no value.
func (s *session) ensure(path string) error {
	if _, err := s.Create(path, nil, zk.FlagPersistent, everyone); !errors.Is(err, zk.ErrNodeExists) {
		return err
	}
	return nil
}
