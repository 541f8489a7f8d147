// Package store keeps the results of campaigns in a folder.
package store

import (
	"errors"
	"time"
)

// Store is an open store. Several goroutines and processes may use one folder.
type Store struct{ dir string }

const kindPlan = "plan"

func encode(string, any) []byte { return nil }
func checksum([]byte) string    { return "" }

// Open opens an existing store. An empty folder is an empty store.
func Open(dir string) (*Store, error) { return nil, errors.ErrUnsupported }

// Create opens a store, and makes its folder if necessary.
func Create(dir string) (*Store, error) { return nil, errors.ErrUnsupported }

// Close closes the folder.
func (s *Store) Close() error { return nil }

// Path returns the path of a file of the store, such as Case.File.
func (s *Store) Path(name string) string { return s.dir }

// ReadFile returns a file of the store, such as Case.File or Case.Page, and checks it.
func (s *Store) ReadFile(name string) ([]byte, error) { return nil, errors.ErrUnsupported }

// CheckNight refuses an empty name, one of more than 60 bytes, and control characters.
func CheckNight(name string) error { return nil }

// Save writes a checkpoint and its plan. If it returns nil, they are on the disk.
func (s *Store) Save(c *Checkpoint) error { return errors.ErrUnsupported }

// Resume returns the newest readable checkpoint of a shard, or nil.
func (s *Store) Resume(p *Plan, shard int) (*Checkpoint, []Skipped) { return nil, nil }

// Unfinished returns the latest night in which this shard of p has started and not ended, if that is
// the last night with this plan. It ignores p.Night. Otherwise it returns "".
func (s *Store) Unfinished(p *Plan, shard int) (night string, started time.Time) {
	return "", time.Time{}
}

// AddCase writes a seed file, its page (which may be nil) and c. It sets c.ID, c.File and c.Page.
func (s *Store) AddCase(c *Case, seedFile, page []byte) error { return errors.ErrUnsupported }

// Cases returns the cases to replay in a night: of each finding the smallest case of other nights,
// and the smallest of the latest of them.
func (s *Store) Cases(night string) ([]Case, []Skipped) { return nil, nil }

// History reads the store.
func (s *Store) History(e Expect) (*History, error) { return nil, errors.ErrUnsupported }
