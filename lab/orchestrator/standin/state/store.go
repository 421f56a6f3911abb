// The store: one lock, one file. Raft replays what a crash took from the file.
package state

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"time"

	"standin/journal"
	"standin/model"
)

// Store guards the data; every method takes the lock itself.
type Store struct {
	mu        sync.RWMutex
	path      string
	decisions Decisions
	readings  map[string]*Reading
	blocked   []model.Blocked
	aliases   map[string]string
	dirty     chan struct{}
}

type onDisk struct {
	Decisions Decisions
	Readings  map[string]*Reading
	Aliases   map[string]string
}

// Open reads the file that SQLite3DataFile names; a missing one means a blank node.
func Open(path string) *Store {
	s := &Store{path: path, decisions: blank(), readings: map[string]*Reading{}, aliases: map[string]string{}, dirty: make(chan struct{}, 1)}
	content, err := os.ReadFile(path)
	if os.IsNotExist(err) {
		return s
	}
	disk := onDisk{Decisions: blank(), Readings: map[string]*Reading{}, Aliases: map[string]string{}}
	if err == nil {
		err = json.Unmarshal(content, &disk)
	}
	if err != nil {
		journal.Fatal("Cannot open %s: %s", path, err)
	}
	s.decisions, s.readings, s.aliases = disk.Decisions, disk.Readings, disk.Aliases
	return s
}

// Keep writes the file shortly after each change, for the life of the process.
func (s *Store) Keep() {
	for range s.dirty {
		time.Sleep(200 * time.Millisecond)
		s.Flush()
	}
}

// Flush writes the file now: new content beside it, then a rename.
func (s *Store) Flush() {
	s.mu.RLock()
	content, err := json.Marshal(onDisk{s.decisions, s.readings, s.aliases})
	s.mu.RUnlock()
	if err == nil {
		err = replaceFile(s.path, content)
	}
	if err != nil {
		journal.Warning("state not written: %s", err)
	}
}

func replaceFile(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	// SQLite's file opens after a power loss. Without O_SYNC, the rename may reach the disk before the content.
	file, err := os.OpenFile(path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC|os.O_SYNC, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	if err = errors.Join(err, file.Close()); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

func (s *Store) touch() {
	select {
	case s.dirty <- struct{}{}:
	default:
	}
}

// write runs change under the lock and schedules the file.
func (s *Store) write(change func()) {
	s.mu.Lock()
	change()
	s.mu.Unlock()
	s.touch()
}

// Snapshot is the replicated part as JSON.
func (s *Store) Snapshot() ([]byte, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return json.Marshal(s.decisions)
}

// Restore replaces the replicated part; readings of servers it does not know are dropped.
func (s *Store) Restore(content []byte) error {
	next := blank()
	if err := json.Unmarshal(content, &next); err != nil {
		return err
	}
	s.write(func() {
		s.decisions = next
		for name := range s.readings {
			if _, known := next.Known[name]; !known {
				delete(s.readings, name)
			}
		}
	})
	return nil
}

// LeaderURI is what the last leader published.
func (s *Store) LeaderURI() string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.decisions.LeaderURI
}
