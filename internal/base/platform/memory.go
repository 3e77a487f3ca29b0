package platform

import (
	"io/fs"
	"math"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
)

// AvailableMemory returns the bytes that new processes can use without swapping, and within the limits of this process's cgroups.
// It returns 0 if that is unknown, as on systems other than Linux.
func AvailableMemory() int64 { return availableMemory(os.DirFS("/")) }

func availableMemory(root fs.FS) int64 {
	available := statistic(textOf(root, "proc/meminfo"), "MemAvailable:") << 10
	for line := range strings.Lines(textOf(root, "proc/self/cgroup")) { // ID:CONTROLLERS:PATH
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(rest, ":")
		if controllers == "" {
			available = min(available, cgroupsV2.left(root, group))
		} else if slices.Contains(strings.Split(controllers, ","), "memory") {
			available = min(available, cgroupsV1.left(root, group))
		}
	}
	return max(0, available)
}

// A cgroupLayout names the files of the memory controller. statPrefix starts the keys of memory.stat that include subgroups.
type cgroupLayout struct{ mount, limit, usage, statPrefix string }

var (
	cgroupsV1 = cgroupLayout{"sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_"}
	cgroupsV2 = cgroupLayout{"sys/fs/cgroup", "memory.max", "memory.current", ""}
)

// left returns the least memory that a group or one of its parents has left. A container may see only the root, which is its own group.
func (l cgroupLayout) left(root fs.FS, group string) int64 {
	group = path.Join("/", group)
	left := l.leftIn(root, path.Join(l.mount, group))
	if group == "/" {
		return left
	}
	return min(left, l.left(root, path.Dir(group)))
}

// leftIn returns the memory that one group has left. The kernel reclaims the file cache, so that counts as free.
func (l cgroupLayout) leftIn(root fs.FS, dir string) int64 {
	limit, err := strconv.ParseInt(textOf(root, path.Join(dir, l.limit)), 10, 64)
	if err != nil { // no file, or "max"
		return math.MaxInt64
	}
	usage, err := strconv.ParseInt(textOf(root, path.Join(dir, l.usage)), 10, 64)
	if err != nil {
		return 0
	}
	stat := textOf(root, path.Join(dir, "memory.stat"))
	cache := statistic(stat, l.statPrefix+"active_file") + statistic(stat, l.statPrefix+"inactive_file")
	return limit - max(0, usage-cache)
}

// textOf returns the trimmed content of a file, or "" if it cannot be read.
func textOf(root fs.FS, file string) string {
	data, _ := fs.ReadFile(root, file)
	return strings.TrimSpace(string(data))
}

// statistic returns the number after a key at the start of a line, or 0.
func statistic(text, key string) int64 {
	for line := range strings.Lines(text) {
		if fields := strings.Fields(line); len(fields) > 1 && fields[0] == key {
			n, _ := strconv.ParseInt(fields[1], 10, 64)
			return n
		}
	}
	return 0
}
