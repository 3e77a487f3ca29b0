package source

import (
	"errors"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// Reads returns the sorted files of the tree that have been read, and not rewritten, since Acquire. It relies on access times,
// so it sees the reads of all processes and does not slow them. observed is false if the file system records no access times.
func (c *Checkout) Reads() (files []string, observed bool) {
	if !c.pool.recordsReads() {
		return nil, false
	}
	c.files.collect()
	candidates := maps.Keys(c.files.touched)
	if c.files.current == nil {
		candidates = maps.Keys(c.files.written)
	}
	for name := range candidates {
		if c.wasRead(name) {
			files = append(files, name)
		}
	}
	slices.Sort(files)
	return files, true
}

func (c *Checkout) wasRead(name string) bool {
	info, unchanged := c.status(name)
	return unchanged && platform.AccessTime(info).After(platform.AccessTime(c.files.written[name].info))
}

// probeAccessTimes reports whether reading a file in dir updates its access time. A mount with noatime does not.
func probeAccessTimes(dir string) bool {
	probe, err := os.CreateTemp(dir, "probe-")
	if err != nil {
		return false
	}
	defer func() { _ = os.Remove(probe.Name()) }() // otherwise it is removed with dir
	_, err = probe.WriteString("probe")
	if errors.Join(err, probe.Close(), os.Chtimes(probe.Name(), time.Unix(unreadTime, 0), time.Unix(FileTime, 0))) != nil {
		return false
	}
	if _, err := os.ReadFile(probe.Name()); err != nil {
		return false
	}
	info, err := os.Lstat(probe.Name())
	return err == nil && platform.AccessTime(info).Unix() > FileTime
}
