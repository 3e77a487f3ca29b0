package platform

import (
	"testing"
	"testing/fstest"
)

func TestAvailableMemory(t *testing.T) {
	t.Parallel()
	type files = map[string]string // below /sys/fs/cgroup
	const machine = "MemTotal: 16 kB\nMemFree: 1 kB\nMemAvailable:       8 kB\n"
	for name, test := range map[string]struct {
		meminfo, groups string
		files           files
		want            int64
	}{
		"another system": {},
		"no limit":       {machine, "0::/job", files{"job/memory.max": "max"}, 8192},
		"no limit in v1": {machine, "4:memory:/", files{"memory/memory.limit_in_bytes": "9223372036854771712", "memory/memory.usage_in_bytes": "9"}, 8192},
		"the file cache is free": {machine, "0::/",
			files{"memory.max": "700", "memory.current": "600", "memory.stat": "anon 300\nactive_file 100\ninactive_file 200"}, 400},
		"a parent has less": {machine, "0::/pod/job",
			files{"pod/job/memory.max": "700", "pod/job/memory.current": "100", "pod/memory.max": "900", "pod/memory.current": "850"}, 50},
		"a container in v1 sees only the root": {machine, "5:cpu:/\n4:memory:/docker/1a\n0::/",
			files{"memory/memory.limit_in_bytes": "700", "memory/memory.usage_in_bytes": "600", "memory/memory.stat": "total_inactive_file 50"}, 150},
		"a limit with an unknown usage": {machine, "0::/", files{"memory.max": "700"}, 0},
	} {
		root := fstest.MapFS{"proc/meminfo": {Data: []byte(test.meminfo)}, "proc/self/cgroup": {Data: []byte(test.groups)}}
		for file, text := range test.files {
			root["sys/fs/cgroup/"+file] = &fstest.MapFile{Data: []byte(text + "\n")}
		}
		if got := availableMemory(root); got != test.want {
			t.Errorf("%s: want %d, got %d", name, test.want, got)
		}
	}
}
